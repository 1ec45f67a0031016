scenario: generated-1-01
seed: 1
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
services: {store: {instances: 2, threads: 4, time: 1 ms}}
topics:
  - {name: events, partitions: 1, replication_factor: 2, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: kafka-go, instances: 1, rate: 200/s, record_size: 10 KiB, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 2, delivery: at_most_once, startup: 4 s, processing: {time: 1.5 ms, calls: [store]}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_loss, target: active controller, loss: 14 %, duration: 3 s}
  - {at: 11 s, kind: service_slow, target: store, factor: 2.4, duration: 6 s}
