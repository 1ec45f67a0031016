scenario: losses-4615-18-control
description: The same faults with acks=all.
seed: 4615
duration: 15 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, broker.session.timeout.ms: 6000, replica.lag.time.max.ms: 4000}}
topics:
  - {name: events, partitions: 1, replication_factor: 2, assignment: [[1, 2]], config: {min.insync.replicas: 1, unclean.leader.election.enable: false}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 300/s, record_size: 200 B, keys: {count: 1000}, config: {acks: all, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 1], [broker 2, broker 3]], duration: 2 s}
  - {at: 8 s, kind: broker_stop, target: broker 1, duration: 2 s}
