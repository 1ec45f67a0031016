scenario: generated-5348-28
seed: 5348
duration: 13 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1}}
  - {name: output, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: librdkafka, instances: 1, rate: 200/s, record_size: 1 KiB, config: {acks: 1}}
  - {name: readers, client: java}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, protocol: cooperative, forward: output, delivery: exactly_once, startup: 4 s, processing: {time: 0.1 ms}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
  - {group: auditors, topics: [output], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: network_delay, target: active controller, delay: 22 ms, jitter: 5 ms, duration: 3 s}
