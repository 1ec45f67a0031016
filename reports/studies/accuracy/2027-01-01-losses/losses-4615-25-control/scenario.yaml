scenario: losses-4615-25-control
description: The same faults with acks=all.
seed: 4615
duration: 26 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, broker.session.timeout.ms: 6000, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 300/s, record_size: 200 B, keys: {count: 1000}, config: {acks: all, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: broker_pause, target: broker 1, duration: 16 s}
