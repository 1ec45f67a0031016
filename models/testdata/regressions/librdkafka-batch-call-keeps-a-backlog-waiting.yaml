# The producers flush 3,000 records within 2 s after the partition heals. A batch call of librdkafka holds
# them for up to 100 ms, so even a fast consumer lags by several flushes. The batch model gives a peak of 380.
# model: flow
scenario: librdkafka-batch-call-keeps-a-backlog-waiting
duration: 3 min
runs: 8
cluster: {brokers: 3, racks: 3}
topics: [{name: t0, partitions: 12, replication_factor: 3}]
producers: [{name: p, topic: t0, rate: 20/s, client: librdkafka, instances: 8, record_size: 500 B, keys: {count: 5000}}]
consumers: [{group: g0, topics: [t0], client: librdkafka, members: 6, processing: {time: 0.06 ms, batch: 500}}]
faults: [{at: 10 s, kind: partition, between: [[producer p], [rack 1, rack 2, rack 3]], duration: 150 s}]
expect:
  - max(lag.records) > 250
  - max(lag.records) < 570
