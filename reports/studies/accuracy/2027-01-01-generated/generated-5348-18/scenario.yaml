scenario: generated-5348-18
seed: 5348
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 3, replication_factor: 1, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: sarama, instances: 2, rate: 50/s, record_size: 200 B, keys: {count: 1000}, config: {acks: all, enable.idempotence: false}}
consumers:
  - {group: readers, topics: [events], client: kafkajs, members: 3, delivery: at_least_once, startup: 4 s, processing: {time: 0.4 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: controller_crash, target: active controller, duration: 6 s}
