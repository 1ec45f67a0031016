scenario: flow-misses-duplicates
duration: 7 d
runs: 30
cluster: {brokers: 3, controllers: 3}
topics: [{name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 20/s, record_size: 1 KiB, client: kafka-go, config: {acks: all}}]
consumers: [{group: billing, topics: [orders], client: kafka-go, members: 3, processing: 30 ms}]
faults: [{at: 15 s, kind: rolling_restart, target: members of billing, duration: 2 s, pause: 5 s}]
objectives: [records.duplicated.consumed == 0]
