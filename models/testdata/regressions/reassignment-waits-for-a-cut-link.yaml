# Broker 7 cannot fetch its new replicas until the network heals, 75 s after the reassignment was
# submitted. It takes 77 s in the batch model.
# model: flow
scenario: reassignment-waits-for-a-cut-link
replications: 2
duration: 240 s
warmup: 5 s
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: m7g.xlarge, logs: empty}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, rate: 20/s, record_size: 20 KB, keys: {count: 10000}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 7], [broker 1, broker 2, broker 3, broker 4, broker 5, broker 6]], duration: 100 s}
  - {at: 30 s, kind: add_brokers, count: 3}
expect:
  - min(reassign.time) > 75 s
  - max(reassign.time) < 82 s
