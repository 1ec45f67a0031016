scenario: orders
duration: 1d
cluster: {brokers: 6, zones: 3, hardware: m7g.xlarge}
topics:
  - {name: orders, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2, retention.ms: 604800000}}
producers:
  - {name: checkout, topic: orders, rate: {shape: diurnal, peak: 3 MB/s, peak_to_trough: 3}, record_size: 2 KB, instances: 2, config: {acks: all}}
consumers:
  - {group: billing, topics: [orders], members: 3, processing: {time: 0.4 ms}}
objectives:
  - records.lost.acked == 0
  - produce.availability >= 99.95%
