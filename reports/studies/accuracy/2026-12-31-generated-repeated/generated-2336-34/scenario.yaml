scenario: generated-2336-34
seed: 2336
duration: 29 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 1, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: sarama, instances: 1, rate: 50/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: 1, linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: kafka-python, client_version: "2.3.3", members: 3, protocol: eager, commit: before_processing, startup: 4 s, processing: {time: 2 ms}, config: {auto.offset.reset: earliest, isolation.level: read_committed, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: config_change, config: {min.insync.replicas: 3}, topic: events, duration: 18 s}
  - {at: 6 s, kind: network_delay, between: [[broker 1], [broker 2, broker 3]], delay: 15 ms, duration: 18 s}
