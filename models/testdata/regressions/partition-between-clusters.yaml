# A partition between two clusters stops only the mirror, for 10 min plus a reconnection of at most
# 36 s and a rebalance.
# model: flow
scenario: partition-between-clusters
duration: 1 h
replications: 1
clusters:
  us: {brokers: 3, controllers: 3}
  eu: {brokers: 3, controllers: 3}
topics:
  - {name: events, cluster: us, partitions: 6, replication_factor: 3}
  - {name: copies, cluster: eu, partitions: 6, replication_factor: 3}
producers: [{name: app, topic: events, rate: 1000/s, record_size: 1 KB}]
consumers: [{group: mirror, topics: [events], members: 2, forward: copies, processing: {time: 0.1 ms}}]
faults: [{at: 20 min, kind: partition, between: [[cluster us], [cluster eu]], duration: 10 min}]
expect:
  - max(lag.time) > 600 s
  - max(lag.time) < 680 s
  - records.lost.expired == 0
  - elections.clean == 0
