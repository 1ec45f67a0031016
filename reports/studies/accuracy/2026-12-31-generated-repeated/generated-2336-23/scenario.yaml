scenario: generated-2336-23
seed: 2336
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
services: {store: {instances: 2, threads: 4, time: 10 ms}}
topics:
  - {name: events, partitions: 1, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 50/s, record_size: 1 KiB, config: {acks: 0, enable.idempotence: false}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 3, protocol: eager, commit: before_processing, startup: 4 s, processing: {time: 2 ms, threads: 8, calls: [store]}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: service_crash, target: instance 1 of store, duration: 6 s}
  - {at: 6 s, kind: partition, between: [[broker 1, clients], [broker 2, broker 3, active controller]], duration: 3 s}
