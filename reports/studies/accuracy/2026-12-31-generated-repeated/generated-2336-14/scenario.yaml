scenario: generated-2336-14
seed: 2336
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000, group.consumer.min.session.timeout.ms: 6000, group.consumer.session.timeout.ms: 6000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
topics:
  - {name: events, partitions: 6, replication_factor: 1, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 200/s, record_size: 10 KiB, config: {acks: 0, request.timeout.ms: 3000, delivery.timeout.ms: 8000}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 1, protocol: consumer, commit: after_each_poll, startup: 4 s, processing: {time: 0.5 ms, distribution: exponential}, config: {auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: replace_broker, target: leader of events-0, duration: 12 s}
  - {at: 8 s, kind: config_change, config: {min.insync.replicas: 3}, topic: events, duration: 6 s}
