# The records that avoid under-replicated partitions reach the consumers of the others.
# model: flow batch
scenario: avoided-partitions-overload-consumers
duration: 150 s
runs: 2
cluster: {brokers: 4, controllers: 3}
topics: [{name: t, partitions: 4, replication_factor: 2, assignment: [[1, 2], [2, 3], [3, 4], [4, 1]]}]
producers: [{name: p, topic: t, rate: 80/s, record_size: 4 KB, partitioner: avoid_under_replicated, config: {acks: 1, metadata.max.age.ms: 100000}}]
consumers: [{group: g, topics: [t], members: 4, processing: 40 ms, config: {max.poll.records: 20}}]
faults: [{at: 10 s, kind: broker_crash, target: broker 1, duration: 60 s}]
expect:
  # The producer avoids two partitions from the failover until its next refresh, 100 s later. The other two consumers
  # receive 40/s and process 25/s, which leaves 2 × 15 × 100 = 3,000 records. Random arrivals add or remove up to 500.
  - max(lag.records) > 2500
  - max(lag.records) < 3500
