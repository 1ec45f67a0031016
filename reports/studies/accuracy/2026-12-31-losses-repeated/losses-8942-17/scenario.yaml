scenario: losses-8942-17
description: "Broker 2 crashes and restarts after 13 s; 11 s later, controller 101, the active controller, is cut off from the brokers for 13 s."
seed: 8942
duration: 34 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 1, rate: 200/s, record_size: 200 B, config: {acks: all, linger.ms: 20}}
faults:
  - {at: 5 s, kind: broker_crash, target: broker 2, duration: 13 s}
  - {at: 16 s, kind: partition, between: [[controller 101], [broker 1, broker 2, broker 3]], duration: 13 s}
