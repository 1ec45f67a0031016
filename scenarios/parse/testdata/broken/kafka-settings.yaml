scenario: broken
duration: 1 min
cluster: {brokers: 3}
topics:
  - {name: events, partitions: 1, replication_factor: 3, config: {min.insync.replica: 2, cleanup.policy: compact, acks: all}}
producers:
  - {name: java, topic: events, rate: 1/s, record_size: 1 KiB, config: {acks: 2, linger: 5, buffer.memory: 32 MiB, enable.idempotence: true}}
  - {name: go, topic: events, rate: 1/s, record_size: 1 KiB, client: franz-go, config: {buffer.memory: 33554432, delivery.timeout.ms: 1000}}
  - {name: options, topic: events, rate: 1/s, record_size: 1 KiB, client: java, client_options: {metadata_min_age: 5 s}}
  - {name: other, topic: events, rate: 1/s, record_size: 1 KiB, client: Sarama, config: {acks: none}}
consumers:
  - {group: g, topics: [events], members: 1, processing: {time: 1 ms}, config: {session.timeout.ms: 1000, max.poll.record: 5, enable.auto.commit: false}}
