# model: flow
# The broker is fenced 7 to 10.2 s after its crash, and clients need up to 1 s more. Only the 2 to
# 6.2 s after the warm-up count, for producers and consumers alike.
scenario: failover-outlasts-the-warmup
duration: 60 s
warmup: 40 s
replications: 1
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, record_size: 1 KB, rate: 60/s, keys: {count: 1000}}]
consumers: [{group: g, topics: [t], members: 1, processing: {time: 1 ms}}]
faults: [{at: 35 s, kind: broker_crash, target: leader of t-0}]
expect:
  - max(produce.latency) > 2 s
  - max(produce.latency) < 6.2 s
  - max(produce.stall) > 2 s
  - max(produce.stall) < 6.2 s
  - max(delivery.latency) > 2 s
  - max(delivery.latency) < 7 s
