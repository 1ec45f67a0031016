scenario: last-leader-dies-alone
description: A broker is away for ten minutes; its partner dies five minutes in, and the first one returns to lead with an old log.
duration: 24 min
seed: 201
cluster: {brokers: 4, controllers: 3, racks: 2, hardware: i3en.2xlarge}
topics:
  - {name: read, partitions: 4, replication_factor: 2, assignment: [[1, 2], [2, 1], [3, 4], [1, 4]], config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
  - {name: kept, partitions: 4, replication_factor: 2, assignment: [[1, 2], [2, 1], [3, 4], [1, 4]], config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: p, topic: read, instances: 1, rate: 80/s, record_size: 100 B, client: java, config: {acks: 1}}
  - {name: q, topic: kept, instances: 1, rate: 80/s, record_size: 100 B, client: java, config: {acks: 1}}
consumers:
  - {group: g, topics: [read], members: 2, processing: {time: 0.1 ms}}
faults:
  - {at: 1 min, target: broker 1, kind: broker_crash, duration: 10 min}
  - {at: 6 min, target: broker 2, kind: broker_crash, duration: 10 min}
