scenario: losses-8942-20-control
description: The same faults with acks=all.
seed: 8942
duration: 38 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, broker.session.timeout.ms: 6000, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: librdkafka, instances: 1, rate: 200/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: all}}
faults:
  - {at: 5 s, kind: broker_pause, target: broker 2, duration: 16 s}
  - {at: 17 s, kind: broker_pause, target: broker 1, duration: 16 s}
