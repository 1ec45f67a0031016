scenario: generated-5348-35
seed: 5348
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000, group.consumer.min.session.timeout.ms: 10000, group.consumer.session.timeout.ms: 10000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 1}}
  - {name: output, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 50/s, record_size: 10 KiB, keys: {count: 1000}}
  - {name: readers, client: java}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, protocol: consumer, forward: output, delivery: exactly_once, startup: 4 s, processing: {time: 6 ms}, config: {isolation.level: read_committed}}
  - {group: auditors, topics: [output], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: network_delay, target: active controller, delay: 29 ms, duration: 18 s}
