scenario: generated-3106-05
seed: 3106
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
services: {store: {instances: 2, threads: 4, time: 10 ms}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
  - {name: output, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 50/s, record_size: 1 KiB, config: {acks: 0, linger.ms: 20, request.timeout.ms: 3000, delivery.timeout.ms: 8000}}
  - {name: readers, client: franz-go}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 2, protocol: cooperative, forward: output, delivery: exactly_once, startup: 4 s, processing: {time: 6 ms, threads: 8, calls: [store]}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
  - {group: auditors, topics: [output], client: franz-go, members: 1, processing: {time: 0.1 ms}, config: {isolation.level: read_committed, auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: service_slow, target: store, factor: 3.3, duration: 6 s}
  - {at: 11 s, kind: replace_broker, target: follower of events-0, duration: 12 s}
