# The quorum is lost from 20 min until 2 h. Broker 2 crashes at 110 min and restarts a minute later,
# but cannot register, and no other leader is elected. Its partitions stall for 10 min, plus the
# start of a controller, an election and at most one session of 9 s.
# model: flow
scenario: quorum-lost-long-before-a-crash
duration: 3 h
replications: 1
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: m7g.2xlarge}
topics: [{name: events, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: app, topic: events, instances: 6, rate: 20 MB/s, record_size: 2 KB, keys: {count: 100000}}]
faults:
  - {at: 10 min, kind: controller_crash, target: active controller}
  - {at: 20 min, kind: controller_crash, target: active controller, duration: 100 min}
  - {at: 110 min, kind: broker_crash, target: broker 2, duration: 1 min}
expect:
  - max(produce.stall) > 600 s
  - max(produce.stall) < 660 s
  - records.lost.acked == 0
