scenario: generated-5348-04
seed: 5348
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 100/s, record_size: 1 KiB, keys: {count: 1000}, config: {linger.ms: 100, request.timeout.ms: 3000}}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 2, protocol: cooperative, commit: after_each_poll, startup: 4 s, processing: {time: 3 ms, distribution: exponential}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: replace_broker, target: broker 3, throttle: 500 KB/s, duration: 6 s}
