scenario: open-batches-fill-the-buffer
duration: 3 s
runs: 2
cluster: {brokers: 3, racks: 3, hardware: m5.2xlarge}
topics: [{name: events, partitions: 120, replication_factor: 3}]
producers:
  - {name: app, topic: events, rate: 2000/s, record_size: 500 B, keys: {count: 100000},
     config: {acks: 1, batch.size: 1000000, linger.ms: 100, max.block.ms: 0}}
objectives: [records.lost.buffer == 0]
