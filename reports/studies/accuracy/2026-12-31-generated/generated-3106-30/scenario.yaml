scenario: generated-3106-30
seed: 3106
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: kafka-python, client_version: "3.0.13", instances: 2, rate: 100/s, record_size: 10 KiB, config: {acks: all, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: kafka-go, members: 3, startup: 4 s, processing: {time: 3 ms}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: broker_pause, target: follower of events-0, duration: 12 s}
