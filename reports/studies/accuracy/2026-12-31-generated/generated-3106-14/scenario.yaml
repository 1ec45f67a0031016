scenario: generated-3106-14
seed: 3106
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, group.consumer.min.session.timeout.ms: 6000, group.consumer.session.timeout.ms: 6000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
services: {store: {instances: 2, threads: 4, time: 10 ms}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: kafka-go, instances: 2, rate: 50/s, record_size: 200 B, keys: {count: 1000}, config: {acks: 1, linger.ms: 100, enable.idempotence: false}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 3, protocol: consumer, startup: 4 s, processing: {time: 0.4 ms, threads: 8, calls: [store]}, config: {isolation.level: read_committed}}
faults:
  - {at: 5 s, kind: service_slow, target: instance 1 of store, factor: 28, duration: 12 s}
  - {at: 11 s, kind: service_crash, target: store, duration: 12 s}
