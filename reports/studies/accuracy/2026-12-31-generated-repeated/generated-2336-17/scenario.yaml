scenario: generated-2336-17
seed: 2336
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: kafka-go, instances: 2, rate: 50/s, record_size: 1 KiB, config: {acks: all, linger.ms: 100, compression.type: zstd}}
consumers:
  - {group: readers, topics: [events], client: java, members: 3, protocol: cooperative, delivery: at_most_once, startup: 4 s, processing: {time: 6 ms, distribution: exponential}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: disk_loss, target: follower of events-0, duration: 12 s}
