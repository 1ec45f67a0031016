# Question: How do autoscalers behave?
#
# For ten minutes, most records have only a few keys, so one partition receives more than a consumer
# can process. The autoscaler adds consumers that stay idle.
#
# What happens:
# - A partition is read by only one consumer, so the lag of the hot partition grows regardless of
#   the group's size.
# - The autoscaler sees the total lag and scales up until almost every partition has its own
#   consumer. Most of them are nearly idle.
#
# Look at lag.time, which grows for the full ten minutes with any number of consumers.
#
# Try:
#   --set consumers.readers.autoscaler.limit_to_partitions_with_lag=true
#       This limits the group to the number of lagging partitions. The lag is the same, at a
#       fraction of the cost.
#   --set producers.apps.keys="{count: 100000}"
#       The real fix is a better key.
scenario: one-hot-partition
description: One partition receives more than a consumer can process, and the autoscaler adds consumers that cannot help.
duration: 30 min
drain: 5 min
warmup: 1 min
replications: 5
seed: 1

cluster: {brokers: 6, controllers: 3, racks: 3, hardware: i3en.2xlarge}
topics: [{name: events, partitions: 60, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: apps, topic: events, instances: 30, rate: {shape: steps, steps: [{at: 0 s, rate: 20k/s}, {at: 10 min, rate: 2k/s}]}, record_size: 1 KiB, keys: {count: 10000, skew: 1.1}, client: java, config: {acks: 1}}]
consumers:
  - group: readers
    topics: [events]
    members: 12
    processing: {time: 0.4 ms}
    client: java
    autoscaler: {kind: keda, lag_threshold: 10000, min: 1, max: 60}

objectives:
  # Fails with any number of consumers.
  - max(lag.time) < 1 min

expect:
  # Ten consumers would be enough for the total load.
  - max(consumers.members) >= 45
