scenario: loss-above-bound
duration: 60 s
cluster: {brokers: 3, controllers: 3}
topics: [{name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 5/s, record_size: 100 B, config: {acks: 1}}]
faults: [{at: 15 s, kind: broker_pause, target: broker 1, duration: 25 s}]
