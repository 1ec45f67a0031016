scenario: generated-3106-36
seed: 3106
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, group.consumer.min.session.timeout.ms: 10000, group.consumer.session.timeout.ms: 10000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
  - {name: output, partitions: 3, replication_factor: 1, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 200/s, record_size: 1 KiB, keys: {count: 1000}, config: {linger.ms: 20, compression.type: gzip}}
  - {name: readers, client: java}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, protocol: consumer, forward: output, delivery: exactly_once, startup: 4 s, processing: {time: 0.5 ms}, config: {auto.offset.reset: earliest}}
  - {group: auditors, topics: [output], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 2], [clients]], duration: 6 s}
