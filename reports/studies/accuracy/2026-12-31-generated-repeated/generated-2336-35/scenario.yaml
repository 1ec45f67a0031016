scenario: generated-2336-35
seed: 2336
duration: 23 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: kafka-go, instances: 2, rate: 100/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: 1, compression.type: gzip}}
consumers:
  - {group: readers, topics: [events], client: kafkajs, members: 2, commit: before_processing, startup: 4 s, processing: {time: 1 ms}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: slow_downstream, target: clients, factor: 9.2, duration: 3 s}
  - {at: 6 s, kind: partition, between: [[broker 1, clients], [broker 2, broker 3, active controller]], duration: 12 s}
