scenario: generated-20261230-39
seed: 20261230
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000, group.consumer.min.session.timeout.ms: 10000, group.consumer.session.timeout.ms: 10000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
services: {store: {instances: 2, threads: 4, time: 10 ms}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 1, rate: 100/s, record_size: 10 KiB, config: {acks: all, linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 1, protocol: consumer, startup: 4 s, processing: {time: 0.2 ms, threads: 8, calls: [store]}, config: {isolation.level: read_committed}}
faults:
  - {at: 5 s, kind: service_errors, target: store, share: 15 %, duration: 18 s}
