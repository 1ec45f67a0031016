scenario: generated-5348-16
seed: 5348
duration: 13 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
  - {name: output, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 50/s, record_size: 200 B, config: {acks: 0}}
  - {name: readers, client: java}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, protocol: cooperative, forward: output, delivery: exactly_once, startup: 4 s, processing: {time: 6 ms}, config: {isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
  - {group: auditors, topics: [output], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: producer_crash, target: producer app, duration: 3 s}
