scenario: losses-8942-23
description: "Broker 2 crashes and restarts after 2 s; 3 s later, broker 1 shuts down for 2 s."
seed: 8942
duration: 15 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, broker.session.timeout.ms: 6000, replica.lag.time.max.ms: 4000}}
topics:
  - {name: events, partitions: 3, replication_factor: 2, assignment: [[1, 2], [2, 3], [3, 1]], config: {min.insync.replicas: 1, unclean.leader.election.enable: false}}
producers:
  - {name: app, topic: events, client: kafka-python, client_version: "2.0.2", instances: 2, rate: 300/s, record_size: 200 B, config: {acks: 1, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: broker_crash, target: broker 2, duration: 2 s}
  - {at: 8 s, kind: broker_stop, target: broker 1, duration: 2 s}
