scenario: queue-near-timeout
seed: 52002
duration: 60 s
cluster: {brokers: 3, controllers: 3}
topics: [{name: t, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1}}]
producers: [{name: p, topic: t, rate: 20/s, record_size: 1 KB, client: librdkafka, config: {acks: 1, producer_byte_rate: 4000}, keys: {count: 100}}]
consumers: [{group: g, topics: [t], members: 2, processing: 60 ms}]
faults:
  - {at: 25 s, kind: consumer_crash, target: member 1 of g, duration: 20 s}
objectives: [records.lost.expired == 0]
