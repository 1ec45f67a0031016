# A Java producer is killed with an open transaction, which blocks another producer's records.
#
# Fault: SIGKILL of `ledger`, which commits every second. It does not return.
# Kafka: read_committed consumers cannot read past the first record of an open transaction. The
# coordinator aborts it at its first check (every 2 s here) after transaction.timeout.ms (10 s)
# has passed since the transaction began.
# Expected: lag.time of 10 to 12 s, although all brokers and consumers are healthy. The last
# transaction of `ledger` is lost, but nothing from `shop`.
scenario: java-transaction-left-open
description: A Java producer is killed during a transaction, and read_committed consumers wait until it times out.
duration: 30 s
drain: 30 s
warmup: 5 s
replications: 40
seed: 1
cluster:
  kafka: "4.3"
  brokers: 1
  controllers: 0
  hardware: container
  config:
    auto.leader.rebalance.enable: false
    offsets.topic.replication.factor: 1
    transaction.state.log.replication.factor: 1
    transaction.state.log.min.isr: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 2000
topics:
  - {name: events, partitions: 1, replication_factor: 1, assignment: [[1]]}
producers:
  - {name: ledger, topic: events, rate: 50/s, record_size: 512 B, transactions: {every: 1 s}, config: {transaction.timeout.ms: 10000}}
  - {name: shop, topic: events, rate: 50/s, record_size: 512 B}
consumers:
  - {group: readers, topics: [events], members: 1, processing: {time: 1 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}
faults:
  - {at: 10 s, kind: producer_crash, target: ledger}
objectives:
  - records.lost.acked == 0
  - records.lost.client_crash{producer=shop} == 0
  # The timeout, one check interval, and the processing of 600 records.
  - max(lag.time) > 9 s
  - max(lag.time) < 13.5 s
