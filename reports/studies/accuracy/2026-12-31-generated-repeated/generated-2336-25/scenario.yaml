scenario: generated-2336-25
seed: 2336
duration: 23 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
services: {store: {instances: 2, threads: 4, time: 10 ms}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1}}
  - {name: output, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: kafkajs, instances: 2, rate: 100/s, record_size: 1 KiB}
  - {name: readers, client: franz-go}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 2, forward: output, startup: 4 s, processing: {time: 1 ms, threads: 8, calls: [store]}, config: {isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
  - {group: auditors, topics: [output], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: service_errors, target: instance 1 of store, share: 2 %, duration: 3 s}
  - {at: 6 s, kind: network_delay, target: broker 1, delay: 110 ms, duration: 12 s}
