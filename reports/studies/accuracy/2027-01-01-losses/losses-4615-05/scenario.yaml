scenario: losses-4615-05
description: "Broker 2 freezes for 16 s; 14 s later, broker 1 freezes for 16 s."
seed: 4615
duration: 40 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 3, replication_factor: 2, assignment: [[1, 2], [2, 3], [3, 1]], config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 2, rate: 300/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: 1, linger.ms: 20}}
faults:
  - {at: 5 s, kind: broker_pause, target: broker 2, duration: 16 s}
  - {at: 19 s, kind: broker_pause, target: broker 1, duration: 16 s}
