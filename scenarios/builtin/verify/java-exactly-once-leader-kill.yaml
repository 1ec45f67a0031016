# A broker is killed while a Java group consumes, processes and produces exactly once.
#
# Fault: SIGKILL of the leader of invoices-0, which also leads orders-0. It does not return.
# Kafka: each consumer commits its output and offsets in one transaction every 100 ms
# (KafkaProducer.sendOffsetsToTransaction). Requests for the dead broker complete once new leaders
# are elected, after broker.session.timeout.ms (9 s).
# Expected: nothing is lost, and `billing` processes nothing twice. exactly-once-leader-kill is the
# same scenario with franz-go.
scenario: java-exactly-once-leader-kill
description: A broker is killed under an exactly-once Java group, whose output still has every record once.
duration: 30 s
drain: 40 s
warmup: 5 s
replications: 40
seed: 1
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false}}
topics:
  - {name: orders, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
  - {name: invoices, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
producers:
  - {name: shop, topic: orders, rate: 200/s, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: all}}
  - {name: billing, transactions: {every: 100 ms}, config: {transaction.timeout.ms: 20000}}
consumers:
  - {group: billing, topics: [orders], members: 2, forward: invoices, delivery: exactly_once, processing: {time: 1 ms}, config: {session.timeout.ms: 10000, auto.offset.reset: earliest}}
  - {group: mailer, topics: [invoices], members: 1, processing: {time: 1 ms}, config: {isolation.level: read_committed, session.timeout.ms: 10000, auto.offset.reset: earliest}}
faults:
  - {at: 12 s, kind: broker_crash, target: leader of invoices-0}
objectives:
  - records.lost.acked == 0
  - records.lost.skipped == 0
  - records.in_flight_at_end == 0
  - records.duplicated.consumed{group=billing} == 0
