scenario: generated-20261230-33
seed: 20261230
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000, group.consumer.min.session.timeout.ms: 10000, group.consumer.session.timeout.ms: 10000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
services: {store: {instances: 2, threads: 4, time: 10 ms}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: kafkajs, instances: 2, rate: 100/s, record_size: 10 KiB, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 1, protocol: consumer, commit: after_each_poll, startup: 4 s, processing: {time: 0.2 ms, threads: 8, calls: [store]}, config: {auto.offset.reset: earliest, isolation.level: read_committed}}
faults:
  - {at: 5 s, kind: producer_crash, target: producer app, duration: 6 s}
  - {at: 6 s, kind: service_slow, target: store, factor: 21, duration: 3 s}
