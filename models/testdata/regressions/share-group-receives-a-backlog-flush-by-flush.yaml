# Eight producer instances hold 1,600 records, and reconnect at different times after the partition heals.
# The share group processes each flush before most others arrive. The batch model gives a peak of 390 records.
# model: flow
scenario: share-group-receives-a-backlog-flush-by-flush
duration: 1 min
runs: 8
cluster: {brokers: 3, racks: 3}
topics: [{name: t0, partitions: 12, replication_factor: 3}]
producers: [{name: p, topic: t0, rate: 80/s, client: java, instances: 8, record_size: 500 B, keys: {count: 5000}}]
consumers: [{group: g0, topics: [t0], members: 12, protocol: share, processing: {time: 0.75 ms, batch: 100}}]
faults: [{at: 10 s, kind: partition, between: [[producer p], [rack 1, rack 2, rack 3]], duration: 20 s}]
expect:
  - max(lag.records) > 260
  - max(lag.records) < 580
