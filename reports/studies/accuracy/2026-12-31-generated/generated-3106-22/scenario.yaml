scenario: generated-3106-22
seed: 3106
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: sarama, instances: 2, rate: 100/s, record_size: 200 B, config: {acks: all, linger.ms: 100, enable.idempotence: false}}
consumers:
  - {group: readers, topics: [events], client: kafkajs, members: 2, protocol: eager, delivery: at_least_once, startup: 4 s, processing: {time: 3 ms}, config: {isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: broker_pause, target: leader of events-0, duration: 18 s}
