scenario: generated-20261230-16
seed: 20261230
duration: 19 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000, group.consumer.min.session.timeout.ms: 6000, group.consumer.session.timeout.ms: 6000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 50/s, record_size: 200 B, config: {acks: 1, enable.idempotence: false}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 3, protocol: consumer, commit: after_each_poll, startup: 4 s, processing: {time: 6 ms, distribution: exponential}, config: {auto.offset.reset: earliest, isolation.level: read_committed}}
faults:
  - {at: 5 s, kind: add_brokers, count: 1}
  - {at: 11 s, kind: partition, between: [[leader of events-0], [follower of events-0]], duration: 3 s}
