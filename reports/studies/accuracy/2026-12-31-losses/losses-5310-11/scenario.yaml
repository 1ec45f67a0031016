scenario: losses-5310-11
description: Broker 2 is cut off from the other brokers and controller 101 for 13 s.
seed: 5310
duration: 23 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, broker.session.timeout.ms: 6000, replica.lag.time.max.ms: 4000}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, assignment: [[1, 2], [2, 3], [3, 1], [1, 3], [2, 1], [3, 2]], config: {min.insync.replicas: 2, unclean.leader.election.enable: false}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 300/s, record_size: 200 B, config: {acks: 1, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 2], [broker 1, broker 3, controller 101]], duration: 13 s}
