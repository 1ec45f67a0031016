scenario: generated-20261230-19
seed: 20261230
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
services: {store: {instances: 2, threads: 4, time: 10 ms}}
topics:
  - {name: events, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 2}}
  - {name: output, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: kafka-python, client_version: "2.3.3", instances: 2, rate: 200/s, record_size: 10 KiB, keys: {count: 1000}, config: {acks: 1}}
  - {name: readers, client: franz-go}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 2, protocol: eager, forward: output, delivery: exactly_once, startup: 4 s, processing: {time: 1.5 ms, threads: 8, calls: [store]}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
  - {group: auditors, topics: [output], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: service_slow, target: instance 1 of store, factor: 9.2, duration: 12 s}
