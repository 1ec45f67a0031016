scenario: broker-dies-every-half-hour
description: Ten hours of a small cluster in which some broker dies every half hour, and two are away at once now and then.
duration: 10 h
seed: 203
cluster: {brokers: 4, controllers: 3, racks: 2, hardware: i3en.2xlarge}
topics:
  - {name: t, partitions: 4, replication_factor: 2, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: p, topic: t, instances: 1, rate: 4/s, record_size: 100 B, client: java, config: {acks: 1}}
faults:
  - {process: exponential, mtbf: 2 h, each: broker, kind: broker_crash, duration: {exponential: 4 min}}
