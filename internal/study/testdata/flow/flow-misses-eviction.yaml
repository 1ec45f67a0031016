scenario: flow-misses-eviction
duration: 7 d
runs: 30
cluster: {brokers: 3, controllers: 3, kafka: "3.9"}
topics: [{name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 20/s, record_size: 1 KiB}]
consumers: [{group: billing, topics: [orders], client: kafka-python, client_version: "2.0.2", members: 2, processing: 5 ms}]
faults: [{at: 15 s, kind: broker_pause, target: broker 1, duration: 20 s}]
objectives: [records.duplicated.consumed == 0]
