scenario: generated-2336-05
seed: 2336
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000, group.consumer.min.session.timeout.ms: 10000, group.consumer.session.timeout.ms: 10000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 1, rate: 50/s, record_size: 1 KiB, keys: {count: 1000}, config: {linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: java, members: 3, protocol: consumer, startup: 4 s, processing: {time: 0.4 ms, distribution: exponential}}
faults:
  - {at: 5 s, kind: broker_crash, target: follower of events-0, duration: 6 s}
  - {at: 11 s, kind: add_brokers, count: 1, throttle: 500 KB/s}
