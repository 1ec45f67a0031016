scenario: generated-5348-29
seed: 5348
duration: 13 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, group.consumer.min.session.timeout.ms: 6000, group.consumer.session.timeout.ms: 6000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
  - {name: output, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: librdkafka, instances: 1, rate: 200/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: all}}
  - {name: readers, client: java}
consumers:
  - {group: readers, topics: [events], client: java, members: 1, protocol: consumer, forward: output, startup: 4 s, processing: {time: 1.5 ms}, config: {auto.offset.reset: earliest, isolation.level: read_committed}}
  - {group: auditors, topics: [output], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: network_delay, target: random, delay: 230 ms, duration: 3 s}
