scenario: losses-4615-10
description: "Broker 2 freezes for 16 s; 14 s later, broker 1 freezes for 16 s."
seed: 4615
duration: 40 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, broker.session.timeout.ms: 6000, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 3, replication_factor: 2, assignment: [[1, 2], [2, 3], [3, 1]], config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: kafka-python, client_version: "2.0.2", instances: 1, rate: 300/s, record_size: 200 B, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: broker_pause, target: broker 2, duration: 16 s}
  - {at: 19 s, kind: broker_pause, target: broker 1, duration: 16 s}
