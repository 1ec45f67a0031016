scenario: orders
duration: 20 s
drain: 20 s
replications: 6
cluster: {brokers: 3}
topics: [{name: orders, partitions: 2, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: checkout, topic: orders, rate: 50/s, record_size: 1 KiB, config: {acks: 1}}]
faults: [{at: 3 s, kind: broker_pause, target: leader of orders-0, duration: 12 s}]
objectives:
  - loss.bound.acked == 0
