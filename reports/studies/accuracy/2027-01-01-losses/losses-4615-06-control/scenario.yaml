scenario: losses-4615-06-control
description: The same faults with acks=all.
seed: 4615
duration: 23 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, replica.lag.time.max.ms: 4000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2, unclean.leader.election.enable: false}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 1, rate: 200/s, record_size: 200 B, keys: {count: 1000}, config: {acks: all}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 1], [broker 2, broker 3, controller 101]], duration: 13 s}
