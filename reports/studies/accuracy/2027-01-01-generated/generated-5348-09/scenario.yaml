scenario: generated-5348-09
seed: 5348
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: kafkajs, instances: 1, rate: 200/s, record_size: 10 KiB, keys: {count: 1000}, config: {acks: 0, enable.idempotence: false}}
consumers:
  - {group: readers, topics: [events], client: kafka-go, members: 1, delivery: at_most_once, startup: 4 s, processing: {time: 1.5 ms, distribution: exponential}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: add_brokers, count: 1}
