# The reassignment cannot start until a majority of the controllers is back, 70 s after it was
# submitted. It takes 74 s in the batch model.
# model: flow
scenario: reassignment-waits-for-the-quorum
replications: 2
duration: 240 s
warmup: 5 s
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: m7g.xlarge, logs: empty}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, rate: 20/s, record_size: 20 KB, keys: {count: 10000}}
faults:
  - {at: 20 s, kind: controller_crash, target: controller 101, duration: 80 s}
  - {at: 20 s, kind: controller_crash, target: controller 102, duration: 80 s}
  - {at: 30 s, kind: add_brokers, count: 3}
expect:
  - min(reassign.time) > 70 s
  - max(reassign.time) < 80 s
