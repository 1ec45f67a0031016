scenario: generated-2336-27
seed: 2336
duration: 14 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000, group.consumer.min.session.timeout.ms: 10000, group.consumer.session.timeout.ms: 10000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
  - {name: output, partitions: 6, replication_factor: 1, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: librdkafka, instances: 1, rate: 50/s, record_size: 1 KiB, config: {acks: 1}}
  - {name: readers, client: franz-go}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 2, protocol: consumer, forward: output, startup: 4 s, processing: {time: 2 ms, distribution: exponential}, config: {auto.offset.reset: earliest}}
  - {group: auditors, topics: [output], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: broker_crash, target: random, duration: 3 s}
  - {at: 6 s, kind: network_delay, target: clients, delay: 480 ms, duration: 3 s}
