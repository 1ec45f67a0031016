# The topic stays writable, but __transaction_state has too few in-sync replicas for 200 s. The
# producer cannot commit, so all of its partitions stall.
# model: flow
scenario: transaction-coordinator-is-unavailable
duration: 220 s
replications: 2
cluster: {brokers: 3, controllers: 3, config: {transaction.state.log.min.isr: 3}}
topics: [{name: events, partitions: 3, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 10/s, record_size: 100 B, transactions: {every: 100 ms}}]
faults:
  - {at: 10 s, kind: broker_crash, target: broker 1, duration: 200 s}
expect:
  - min(produce.stall) > 195 s
  - max(records.lost.expired) < 10
