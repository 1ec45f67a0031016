# Kafka Streams moves a stateful task only when its warm-up replica has caught up (KIP-441). Adding an
# instance therefore pauses a partition for one rebalance, and not for the 167 s that its 5 GB take to
# restore.
scenario: streams-scale-out
duration: 2 h
replications: 1
cluster: {brokers: 3}
topics: [{name: customers, partitions: 12, replication_factor: 3}]
producers: [{name: crm, topic: customers, rate: 500/s, record_size: 1 KB}]
consumers:
  - group: view
    topics: [customers]
    members: 2
    framework: streams
    processing: {time: 0.5 ms}
    state: {size: 60 GB, restore: 30 MB/s}
    autoscaler: {kind: schedule, steps: [{at: 0 h, members: 2}, {at: 1 h, members: 3}]}
expect:
  - max(rebalance.pause) < 60 s
  - max(lag.time) < 60 s
  - max(records.duplicated.consumed) == 0 # a revoked task is committed first
