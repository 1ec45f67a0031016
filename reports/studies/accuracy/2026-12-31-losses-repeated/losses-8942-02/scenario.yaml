scenario: losses-8942-02
description: "Broker 1 crashes and restarts after 13 s; 10 s later, controller 101, the active controller, is cut off from the brokers for 13 s."
seed: 8942
duration: 33 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, assignment: [[1, 2], [2, 3], [3, 1], [1, 3], [2, 1], [3, 2]], config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: kafka-python, client_version: "2.3.3", instances: 1, rate: 300/s, record_size: 200 B, keys: {count: 1000}, config: {acks: all, linger.ms: 20}}
faults:
  - {at: 5 s, kind: broker_crash, target: broker 1, duration: 13 s}
  - {at: 15 s, kind: partition, between: [[controller 101], [broker 1, broker 2, broker 3]], duration: 13 s}
