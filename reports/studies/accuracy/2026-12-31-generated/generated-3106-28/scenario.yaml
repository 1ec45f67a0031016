scenario: generated-3106-28
seed: 3106
duration: 34 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: kafka-go, instances: 2, rate: 100/s, record_size: 1 KiB, keys: {count: 1000}}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 1, protocol: cooperative, commit: before_processing, startup: 4 s, processing: {time: 1 ms, distribution: exponential}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: rolling_restart, target: member 1 of readers, duration: 1 s}
  - {at: 11 s, kind: broker_pause, target: broker 1, duration: 12 s}
