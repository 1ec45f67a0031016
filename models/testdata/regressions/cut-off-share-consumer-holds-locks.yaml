# model: flow
# The member's pending fetch acquires a batch, which the member never receives. At 40 records/s per partition, that
# happens in almost every run. The other member of the partition gets the batch when its lock expires after 30 s.
scenario: cut-off-share-consumer-holds-locks
duration: 120 s
runs: 3
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: app, topic: t, rate: 40/s, record_size: 500 B, keys: {count: 5000}}]
consumers: [{group: g, topics: [t], members: 2, protocol: share, processing: 0.1 ms}]
faults: [{at: 20 s, kind: partition, between: [[member 1 of g], [rack 1, rack 2, rack 3]], duration: 40 s}]
expect:
  - max(lag.time) > 28 s
  - max(lag.time) < 32 s
