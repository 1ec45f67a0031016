# model: flow
# The failover ends after at most 5 s + 10.2 s (fencing) + 1 s, long before the warm-up does. The
# measured part of the run therefore has only the latency of a healthy cluster.
scenario: failover-during-the-warmup
duration: 60 s
warmup: 40 s
replications: 1
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, record_size: 1 KB, rate: 60/s, keys: {count: 1000}}]
faults: [{at: 5 s, kind: broker_crash, target: leader of t-0}]
expect:
  - max(produce.latency) < 100 ms
  - max(produce.stall) < 100 ms
