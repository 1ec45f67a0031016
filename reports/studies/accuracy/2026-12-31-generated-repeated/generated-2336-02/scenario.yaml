scenario: generated-2336-02
seed: 2336
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
services: {store: {instances: 2, threads: 4, time: 10 ms}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 2}}
  - {name: output, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: kafkajs, instances: 2, rate: 50/s, record_size: 1 KiB, config: {acks: all, compression.type: gzip}}
  - {name: readers, client: franz-go}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 3, forward: output, startup: 4 s, processing: {time: 0.4 ms, distribution: exponential, threads: 8, calls: [store]}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
  - {group: auditors, topics: [output], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: service_crash, target: store, duration: 6 s}
  - {at: 6 s, kind: producer_crash, target: producer app}
