# Broker 2 stops at 01:02, as soon as broker 1 is running again.
scenario: roll-does-not-wait
duration: 2 h
runs: 2
cluster: {brokers: 3, controllers: 3, zones: [a, b, c], hardware: m7g.large, config: {min.insync.replicas: 2}}
topics: [{name: orders, partitions: 12, replication_factor: 3}]
producers: [{name: shop, topic: orders, rate: 2000/s, record_size: 1 KiB, config: {acks: all}}]
faults: [{at: 1 h, kind: rolling_restart, duration: 2 min}]
objectives: [under_min_isr.time == 0 s]
