scenario: stall-never-ends
duration: 60 s
runs: 30
cluster: {brokers: 3, controllers: 3}
topics: [{name: orders, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 20/s, record_size: 1 KiB}]
faults: [{at: 15 s, kind: broker_crash, target: broker 1}]
objectives: [max(produce.stall) < 2 min, records.lost.expired == 0]
