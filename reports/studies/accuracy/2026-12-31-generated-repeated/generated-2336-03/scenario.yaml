scenario: generated-2336-03
seed: 2336
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 2, rate: 200/s, record_size: 1 KiB, config: {acks: 1, linger.ms: 20, enable.idempotence: false}}
consumers:
  - {group: readers, topics: [events], client: aiokafka, members: 1, protocol: eager, startup: 4 s, processing: {time: 0.5 ms, distribution: exponential}, config: {isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: partition, between: [[leader of events-0], [follower of events-0]], duration: 12 s}
