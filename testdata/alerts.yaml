scenario: alerts
duration: 60 s
replications: 1
cluster: {brokers: 3}
topics: [{name: orders, partitions: 2, replication_factor: 3}]
producers: [{name: checkout, topic: orders, rate: 5/s, record_size: 1 KiB}]
faults: [{at: 5 s, kind: broker_crash, target: leader of orders-0}]
alerts: [rules.yaml]
