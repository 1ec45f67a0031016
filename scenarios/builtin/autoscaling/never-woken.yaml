# Question: How do autoscalers behave?
#
# KEDA should start a new group when records arrive, but the group never starts.
#
# What happens:
# - A group without consumers commits no offsets, so KEDA cannot calculate its lag.
# - With scale_to_zero_on_invalid_offset, a missing offset counts as no lag. No consumer starts, so
#   no offset is ever committed.
#
# Look at consumers.members, which stays at 0 while records wait.
#
# Try:
#   --set consumers.readers.autoscaler.scale_to_zero_on_invalid_offset=false
#       A partition without an offset counts as a lag of one record, which starts the first
#       consumer.
#   --set consumers.readers.autoscaler.min=1
#       The first consumer commits offsets, and KEDA sees the lag from then on.
scenario: never-woken
description: KEDA never scales a new group up from zero, because the group has no committed offsets.
duration: 5 min
drain: 0 s
warmup: 10 s
replications: 8
seed: 1

cluster: {brokers: 3, controllers: 1, hardware: container}

topics:
  - {name: events, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - {name: apps, topic: events, instances: 3, rate: 100/s, record_size: 1 KiB, client: java, config: {acks: all}}

consumers:
  - group: readers
    topics: [events]
    processing: {time: 1 ms}
    client: java
    autoscaler: {kind: keda, lag_threshold: 1000, min: 0, max: 12, scale_to_zero_on_invalid_offset: true}

objectives:
  # Fails: no consumer ever starts.
  - max(lag.time) < 1 min

expect:
  - max(consumers.members) == 0
