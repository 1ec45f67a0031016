scenario: generated-5348-17
seed: 5348
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 100/s, record_size: 10 KiB, keys: {count: 1000}, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 2, protocol: eager, commit: after_each_poll, startup: 4 s, processing: {time: 1 ms}, config: {isolation.level: read_committed, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: partition, between: [[leader of events-0], [follower of events-0]], duration: 18 s}
  - {at: 11 s, kind: add_brokers, count: 1, throttle: 5 MB/s}
