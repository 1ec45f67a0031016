scenario: generated-20261230-03
seed: 20261230
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 6, replication_factor: 1, config: {min.insync.replicas: 1, cleanup.policy: compact, segment.bytes: 1048576}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 1, rate: 50/s, record_size: 200 B, keys: {count: 1000}, config: {acks: 1, compression.type: lz4, enable.idempotence: false}}
consumers:
  - {group: readers, topics: [events], client: kafka-go, members: 1, protocol: eager, commit: after_each_poll, startup: 4 s, processing: {time: 2 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 2], [clients]], duration: 3 s}
  - {at: 8 s, kind: reassign, to: [1, 2]}
