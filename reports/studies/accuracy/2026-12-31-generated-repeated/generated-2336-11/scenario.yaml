scenario: generated-2336-11
seed: 2336
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
services: {store: {instances: 2, threads: 4, time: 10 ms}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1}}
  - {name: output, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 50/s, record_size: 10 KiB, config: {acks: 1, request.timeout.ms: 3000, delivery.timeout.ms: 8000}}
  - {name: readers, client: franz-go}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 3, protocol: cooperative, forward: output, delivery: exactly_once, startup: 4 s, processing: {time: 2 ms, distribution: exponential, threads: 8, calls: [store]}, config: {auto.offset.reset: earliest, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
  - {group: auditors, topics: [output], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: service_errors, target: instance 1 of store, share: 41 %}
