scenario: zero-cannot-pass
duration: 60 s
cluster: {brokers: 3, controllers: 3}
topics: [{name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 20/s, record_size: 1 KiB}]
faults: [{at: 15 s, kind: broker_stop, target: broker 1, duration: 20 s}]
objectives: [records.lost.expired == 0]
