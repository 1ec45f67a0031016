scenario: losses-4615-26-control
description: The same faults with acks=all.
seed: 4615
duration: 26 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, replica.lag.time.max.ms: 4000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1]], config: {min.insync.replicas: 2, unclean.leader.election.enable: false}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 2, rate: 200/s, record_size: 1 KiB, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 2], [broker 1, broker 3, controller 101]], duration: 16 s}
