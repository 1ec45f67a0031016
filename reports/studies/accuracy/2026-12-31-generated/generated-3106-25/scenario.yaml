scenario: generated-3106-25
seed: 3106
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 1, rate: 100/s, record_size: 200 B}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 3, startup: 4 s, processing: {time: 1 ms, distribution: exponential}, config: {auto.offset.reset: earliest, isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 2], [clients]], duration: 18 s}
