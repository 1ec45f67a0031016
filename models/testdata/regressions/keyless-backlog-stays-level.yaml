# A delay between zones limits all leaders to about 750 records/s in all, some a little more than
# others. The adaptive partitioner keeps their queues level, so the 49,152 buffered records wait for
# about 65 s, and none reaches the delivery timeout of 120 s.
# model: flow
scenario: keyless-backlog-stays-level
duration: 2 h
replications: 6
cluster: {brokers: 12, racks: [a, b, c], controllers: 3, hardware: i3en.2xlarge}
topics: [{name: payments, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: pay, topic: payments, instances: 3, record_size: 2 KB, rate: 3 MB/s}]
consumers: [{group: readers, topics: [payments], members: 3, processing: {time: 0.1 ms}}]
faults: [{at: 1 h, kind: network_delay, between: [[rack a], [rack b, rack c]], delay: 100 ms, duration: 30 min}]
expect:
  - min(records.lost.buffer) > 500000
  - records.lost.expired == 0
  - max(produce.stall) < 2 s
  # Fetches are slow too, so consumers see old records for a quarter of the run.
  - p99(lag.time) > 100 s
