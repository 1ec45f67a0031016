scenario: losses-4615-16
description: Broker 1 is cut off from the other brokers and controller 101 for 16 s.
seed: 4615
duration: 26 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, replica.lag.time.max.ms: 4000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 1, unclean.leader.election.enable: false}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 300/s, record_size: 200 B, keys: {count: 1000}, config: {acks: 1}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 1], [broker 2, broker 3, controller 101]], duration: 16 s}
