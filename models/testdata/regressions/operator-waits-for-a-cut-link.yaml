# The operator restarts no broker while broker 5 is out of sync, which lasts for 45 s after the
# request. The rolling restart takes 125 s in the batch model.
# model: flow
scenario: operator-waits-for-a-cut-link
replications: 2
duration: 240 s
warmup: 5 s
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: m7g.xlarge, operator: {restart: in_sync}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, rate: 20/s, record_size: 20 KB, keys: {count: 10000}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 5], [broker 1, broker 2, broker 3, broker 4, broker 6]], duration: 100 s}
  - {at: 60 s, kind: rolling_restart, target: each}
expect:
  - min(restart.time) > 100 s
  - max(restart.time) < 150 s
