scenario: generated-5348-07
seed: 5348
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: output, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: librdkafka, instances: 1, rate: 50/s, record_size: 1 KiB, keys: {count: 1000}}
  - {name: readers, client: franz-go}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 2, protocol: eager, forward: output, delivery: exactly_once, startup: 4 s, processing: {time: 6 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
  - {group: auditors, topics: [output], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: remove_broker, target: broker 1, throttle: 500 KB/s}
