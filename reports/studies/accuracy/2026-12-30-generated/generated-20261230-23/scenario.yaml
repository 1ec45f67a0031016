scenario: generated-20261230-23
seed: 20261230
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: sarama, instances: 1, rate: 50/s, record_size: 200 B, config: {acks: 1, linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: java, members: 1, protocol: eager, commit: before_processing, startup: 4 s, processing: {time: 0.4 ms}, config: {auto.offset.reset: earliest, isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: broker_crash, target: random, duration: 6 s}
