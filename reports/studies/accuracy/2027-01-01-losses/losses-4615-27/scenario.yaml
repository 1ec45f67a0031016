scenario: losses-4615-27
description: "Broker 1 is cut off from the other brokers for 16 s; 14 s later, broker 1 is cut off from controller 101 for 16 s."
seed: 4615
duration: 40 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: kafka-python, client_version: "2.0.2", instances: 1, rate: 200/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: all, linger.ms: 20}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 1], [broker 2, broker 3]], duration: 16 s}
  - {at: 19 s, kind: partition, between: [[broker 1], [controller 101]], duration: 16 s}
