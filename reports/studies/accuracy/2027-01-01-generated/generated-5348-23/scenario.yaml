scenario: generated-5348-23
seed: 5348
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 50/s, record_size: 1 KiB, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 1, protocol: eager, commit: after_each_poll, startup: 4 s, processing: {time: 6 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_delay, target: each, delay: 450 ms, duration: 3 s}
  - {at: 11 s, kind: config_change, config: {min.insync.replicas: 3}, topic: events, duration: 6 s}
