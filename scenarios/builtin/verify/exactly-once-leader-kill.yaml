# A broker is killed while a group consumes, processes and produces exactly once.
#
# Fault: SIGKILL of the leader of invoices-0, which also leads orders-0. It does not return.
# Kafka: the group consumes orders, and commits its invoices and offsets in one transaction every
# 100 ms. Requests in flight are completed by the new leaders after broker.session.timeout.ms
# (9 s), or aborted and repeated from the last commit. Consumers with
# isolation.level=read_committed see each invoice once.
# Expected: nothing is lost, and `billing` processes nothing twice. Invoices wait for their
# transaction and for the new leader.
scenario: exactly-once-leader-kill
description: A broker is killed under an exactly-once group, whose output still has every record once.
duration: 30 s
drain: 40 s
warmup: 5 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config: {auto.leader.rebalance.enable: false}

topics:
  - {name: orders, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
  - {name: invoices, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}

producers:
  - name: shop
    topic: orders
    rate: 200/s
    record_size: 512 B
    keys: {count: 10000, skew: 0}
    client: franz-go
    config: {acks: all, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}
  - name: billing
    client: franz-go
    transactions: {every: 100 ms}
    config: {transaction.timeout.ms: 20000, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}

consumers:
  - group: billing
    topics: [orders]
    members: 2
    forward: invoices
    delivery: exactly_once
    processing: {time: 1 ms, distribution: fixed}
    client: franz-go
    config: {session.timeout.ms: 10000, fetch.max.wait.ms: 500, auto.offset.reset: earliest}
    client_options: {metadata_min_age: 250 ms}
  - group: mailer
    topics: [invoices]
    members: 1
    processing: {time: 1 ms, distribution: fixed}
    client: franz-go
    config: {isolation.level: read_committed, session.timeout.ms: 10000, fetch.max.wait.ms: 500, auto.offset.reset: earliest}
    client_options: {metadata_min_age: 250 ms}

faults:
  - {at: 12 s, kind: broker_crash, target: leader of invoices-0}

objectives:
  - records.lost.acked == 0
  - records.lost.skipped == 0
  - records.in_flight_at_end == 0
  - records.duplicated.consumed{group=billing} == 0
