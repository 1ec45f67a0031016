scenario: generated-3106-32
seed: 3106
duration: 34 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 1, rate: 50/s, record_size: 10 KiB, config: {compression.type: zstd}}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 2, protocol: cooperative, commit: after_each_poll, startup: 4 s, processing: {time: 6 ms, distribution: exponential}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: rolling_restart, target: each, duration: 1 s}
