scenario: generated-2336-28
seed: 2336
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000, group.consumer.min.session.timeout.ms: 10000, group.consumer.session.timeout.ms: 10000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 2, rate: 200/s, record_size: 1 KiB, config: {acks: all, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: java, members: 3, protocol: consumer, delivery: at_least_once, startup: 4 s, processing: {time: 1.5 ms, distribution: exponential}, config: {isolation.level: read_committed}}
faults:
  - {at: 5 s, kind: broker_crash, target: follower of events-0, duration: 12 s}
