scenario: generated-5348-05
seed: 5348
duration: 34 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: sarama, instances: 2, rate: 200/s, record_size: 1 KiB, config: {acks: all, compression.type: lz4}}
consumers:
  - {group: readers, topics: [events], client: kafka-go, members: 1, startup: 4 s, processing: {time: 1.5 ms}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: rolling_restart, target: member 1 of readers, duration: 1 s}
  - {at: 6 s, kind: network_delay, target: active controller, delay: 85 ms, jitter: 5 ms, duration: 3 s}
