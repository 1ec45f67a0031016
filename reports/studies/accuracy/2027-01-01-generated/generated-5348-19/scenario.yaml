scenario: generated-5348-19
seed: 5348
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
services: {store: {instances: 2, threads: 4, time: 10 ms}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 2, rate: 50/s, record_size: 10 KiB, keys: {count: 1000}, config: {acks: all, enable.idempotence: false}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 2, protocol: eager, commit: after_each_poll, startup: 4 s, processing: {time: 6 ms, threads: 8, calls: [store]}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: service_errors, target: instance 1 of store, share: 3 %, duration: 18 s}
