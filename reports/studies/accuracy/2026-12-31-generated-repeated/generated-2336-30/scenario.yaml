scenario: generated-2336-30
seed: 2336
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 2, rate: 50/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: java, members: 3, protocol: cooperative, commit: before_processing, startup: 4 s, processing: {time: 0.4 ms, distribution: exponential}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: broker_crash, target: each, duration: 12 s}
