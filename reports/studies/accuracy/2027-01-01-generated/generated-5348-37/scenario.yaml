scenario: generated-5348-37
seed: 5348
duration: 23 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: kafka-go, instances: 2, rate: 100/s, record_size: 10 KiB, config: {acks: 0, linger.ms: 100, compression.type: lz4}}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 1, protocol: cooperative, startup: 4 s, processing: {time: 1 ms}, config: {auto.offset.reset: earliest, isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: controller_crash, target: active controller, duration: 12 s}
  - {at: 6 s, kind: broker_stop, target: random, duration: 12 s}
