scenario: generated-20261230-30
seed: 20261230
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
  - {name: output, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 50/s, record_size: 10 KiB}
  - {name: readers, client: java}
consumers:
  - {group: readers, topics: [events], client: java, members: 3, protocol: eager, forward: output, startup: 4 s, processing: {time: 6 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
  - {group: auditors, topics: [output], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: broker_crash, target: random, duration: 18 s}
  - {at: 8 s, kind: partition, between: [[broker 1], [broker 2, broker 3]], duration: 12 s}
