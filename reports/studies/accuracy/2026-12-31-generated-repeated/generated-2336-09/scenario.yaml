scenario: generated-2336-09
seed: 2336
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
services: {store: {instances: 2, threads: 4, time: 10 ms}}
topics:
  - {name: events, partitions: 1, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: librdkafka, instances: 2, rate: 200/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: 1, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 3, protocol: cooperative, startup: 4 s, processing: {time: 0.5 ms, threads: 8, calls: [store]}, config: {auto.offset.reset: earliest, isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: service_errors, target: instance 1 of store, share: 3.9 %, duration: 12 s}
  - {at: 11 s, kind: partition, between: [[broker 1], [broker 2]], duration: 3 s}
