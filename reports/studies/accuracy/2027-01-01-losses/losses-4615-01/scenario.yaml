scenario: losses-4615-01
description: Broker 1 is cut off from the other brokers and controller 101 for 16 s.
seed: 4615
duration: 26 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, assignment: [[1, 2], [2, 3], [3, 1], [1, 3], [2, 1], [3, 2]], config: {min.insync.replicas: 1, unclean.leader.election.enable: false}}
producers:
  - {name: app, topic: events, client: kafka-python, client_version: "2.3.3", instances: 1, rate: 300/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 1], [broker 2, broker 3, controller 101]], duration: 16 s}
