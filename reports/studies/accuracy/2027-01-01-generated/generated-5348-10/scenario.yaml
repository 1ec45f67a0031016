scenario: generated-5348-10
seed: 5348
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
services: {store: {instances: 2, threads: 4, time: 10 ms}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 50/s, record_size: 200 B, keys: {count: 1000}, config: {linger.ms: 20, request.timeout.ms: 3000}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 1, commit: after_each_poll, startup: 4 s, processing: {time: 6 ms, distribution: exponential, threads: 8, calls: [store]}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: service_errors, target: store, share: 5 %, duration: 3 s}
  - {at: 11 s, kind: consumer_stop, target: member 1 of readers, duration: 6 s}
