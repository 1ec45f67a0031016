scenario: losses-5310-15-control
description: The same faults with acks=all.
seed: 5310
duration: 34 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, broker.session.timeout.ms: 6000, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, assignment: [[1, 2], [2, 3], [3, 1], [1, 3], [2, 1], [3, 2]], config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 300/s, record_size: 1 KiB, config: {acks: all}}
faults:
  - {at: 5 s, kind: broker_pause, target: broker 3, duration: 13 s}
  - {at: 16 s, kind: broker_pause, target: broker 2, duration: 13 s}
