scenario: generated-3106-04
seed: 3106
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
services: {store: {instances: 2, threads: 4, time: 10 ms}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 2, rate: 200/s, record_size: 200 B, config: {acks: all, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 2, protocol: cooperative, commit: before_processing, startup: 4 s, processing: {time: 1.5 ms, threads: 8, calls: [store]}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_delay, target: clients, delay: 100 ms, duration: 12 s}
  - {at: 11 s, kind: service_errors, target: store, share: 35 %, duration: 6 s}
