# A backfill reads 1 MB/s from each disk under its quota. Reads of 22 % of disk_read, or 4.4 MB/s, stall
# appends for 900 ms, so these stall them for 205 ms. The batch model has a p99 of 180 ms.
# model: flow
scenario: quota-shortens-backlog-stalls
duration: 20 min
replications: 6
cluster: {brokers: 3, leaders: balanced, hardware: {profile: m7g.2xlarge, page_cache: 100 MB, disk_read: 20 MB/s, disk_write: 20 MB/s}}
topics: [{name: events, partitions: 6, replication_factor: 3}, {name: payments, partitions: 3, replication_factor: 3}]
producers:
  - {name: apps, topic: events, rate: 2 MB/s, record_size: 200 KB}
  - {name: pay, topic: payments, rate: 10/s, record_size: 1 KB}
consumers:
  - {group: warehouse, topics: [events], members: 6, processing: 0.01 ms, config: {auto.offset.reset: earliest, consumer_byte_rate: 1 MB/s}}
faults: [{at: 1 s, kind: consumer_stop, target: members of warehouse, duration: 15 min}]
expect:
  - p99(produce.latency{producer=pay}) > 100 ms
  - p99(produce.latency{producer=pay}) < 205 ms
