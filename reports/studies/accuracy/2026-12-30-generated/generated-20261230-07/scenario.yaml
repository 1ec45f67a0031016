scenario: generated-20261230-07
seed: 20261230
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 2, rate: 200/s, record_size: 200 B, keys: {count: 1000}}
consumers:
  - {group: readers, topics: [events], client: kafka-python, client_version: "3.0.13", members: 2, commit: after_each_poll, startup: 4 s, processing: {time: 0.1 ms, distribution: exponential}, config: {isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: consumer_crash, target: member 2 of readers, duration: 6 s}
