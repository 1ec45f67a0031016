# model: flow
# The producer cannot reach broker 1 either, and its records expire after 30 s. Only a record that is unread when
# the partition begins can lag for the whole minute. At 3 records/s and a few milliseconds each, 1 % of runs have one.
scenario: share-group-is-cut-off-with-its-producer
duration: 150 s
runs: 3
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers:
  - {name: app, topic: t, rate: 10/s, instances: 4, record_size: 10 KiB, keys: {count: 5000},
     config: {acks: 1, linger.ms: 20, delivery.timeout.ms: 30000, request.timeout.ms: 15000}}
consumers: [{group: g, topics: [t], members: 6, protocol: share, processing: 0.4 ms}]
faults: [{at: 30 s, kind: partition, between: [[broker 1], [clients]], duration: 60 s}]
expect:
  - max(lag.time) > 20 s
  - max(lag.time) < 40 s
