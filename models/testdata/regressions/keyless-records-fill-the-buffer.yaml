# model: flow
# The adaptive partitioner still gives each slow partition a weight of at least 1, against the longest
# queue + 1 for a healthy one. The 512 records of a buffer are too few for the queues that this ratio of
# speeds needs, so the buffer fills. The batch model drops 52,000 records; the bounds are a factor of 1.5.
scenario: keyless-records-fill-the-buffer
duration: 150 s
warmup: 5 s
runs: 2
cluster: {brokers: 6, racks: 3, controllers: 3, leaders: balanced, hardware: c5n.large}
topics: [{name: t, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: app, topic: t, instances: 3, rate: 600/s, record_size: 64 KB, config: {max.block.ms: 1000}}]
faults: [{at: 10 s, kind: network_delay, delay: 300 ms, target: broker 2, duration: 120 s}]
expect:
  - min(records.lost.buffer) > 35000
  - max(records.lost.buffer) < 78000
