# model: flow
# Broker 1 crashes while it starts again, and stays down for 60 s. The rolling restart waits for it, so
# the three partitions are under-replicated for more than 3 x 60 s, and never fall below the minimum ISR.
scenario: rolling-restart-waits-for-its-crashed-broker-flow
duration: 140 s
runs: 6
cluster: {brokers: 3, controllers: 3, config: {min.insync.replicas: 2}}
topics: [{name: orders, partitions: 3, replication_factor: 3}]
producers: [{name: app, topic: orders, rate: 10/s, record_size: 1 KB, keys: {count: 1000}}]
faults:
  - {at: 5 s, kind: rolling_restart, target: each, duration: 5 s, pause: 10 s}
  - {at: 15 s, kind: broker_crash, target: broker 1, duration: 60 s}
expect:
  - min(under_replicated.time) > 180 s
  - max(under_min_isr.time) == 0 s
  - max(produce.stall) < 5 s
