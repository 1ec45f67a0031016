scenario: stall-above-bound
duration: 60 s
cluster: {brokers: 3, controllers: 3, config: {transaction.state.log.replication.factor: 1, transaction.state.log.min.isr: 1}}
topics: [{name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 20/s, record_size: 1 KiB, transactions: {every: 1 s}}]
faults: [{at: 15 s, kind: broker_crash, target: broker 1, duration: 40 s}]
