# model: flow
# The producer is cut off for a minute, and then sends about 250 records in one batch. A member acquires the whole batch
# although max.poll.records is 20, and needs 50 s for it. The locks expire after 30 s, so the batch is delivered again.
scenario: flushed-batches-outlast-share-locks
duration: 400 s
runs: 3
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: app, topic: t, rate: 4/s, client: franz-go, record_size: 500 B, keys: {count: 5000}}]
consumers: [{group: g, topics: [t], members: 3, protocol: share, processing: {time: 200 ms, batch: 20}}]
faults: [{at: 20 s, kind: partition, between: [[producer app], [rack 1, rack 2, rack 3]], duration: 60 s}]
expect:
  - records.duplicated.consumed > 200
  - records.duplicated.consumed < 1200
