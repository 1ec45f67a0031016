scenario: losses-4615-20-control
description: The same faults with acks=all.
seed: 4615
duration: 38 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, replica.lag.time.max.ms: 4000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 200/s, record_size: 200 B, keys: {count: 1000}, config: {acks: all, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: broker_pause, target: broker 1, duration: 13 s}
  - {at: 20 s, kind: broker_pause, target: broker 2, duration: 13 s}
