# Question: How do autoscalers behave?
#
# The HPA may remove only one consumer every 20 minutes, yet the group drops from 12 consumers to
# zero at once.
#
# What happens:
# - There is no traffic at night. After cooldown_period (300 s) without lag, the KEDA operator
#   scales the group to zero itself, bypassing the HPA's policies.
# - The first records of the morning wait for KEDA's next poll (every 30 s), for a consumer to
#   start (20 s) and for the group to form (3 s).
#
# Look at lag.time, which shows how long those records waited.
#
# Try:
#   --set consumers.readers.autoscaler.min=1
#       The HPA's policy now applies, and 11 consumers are left after the night.
#   --set consumers.readers.autoscaler.polling_interval=5s
#       KEDA detects the lag 12 s earlier on average.
scenario: emptied-at-once
description: KEDA scales an idle group to zero at once, regardless of the HPA's scale-down policies.
duration: 40 min
drain: 2 min
warmup: 1 min
replications: 8
seed: 1

cluster: {brokers: 6, controllers: 3, racks: 3, hardware: i3en.2xlarge}
topics: [{name: events, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers:
  - name: apps
    topic: events
    instances: 24
    rate: {shape: steps, steps: [{at: 0 s, rate: 10k/s}, {at: 10 min, rate: 0/s}, {at: 30 min, rate: 10k/s}]}
    record_size: 1 KiB
    client: java
    config: {acks: 1}
consumers:
  - group: readers
    topics: [events]
    members: 12
    startup: 20 s
    processing: {time: 0.4 ms}
    client: java
    autoscaler:
      {kind: keda, lag_threshold: 2000, min: 0, max: 12, scale_down_pods: 1, scale_down_percent: 0 %, scale_down_period: 20 min, scale_down_stabilization_window: 40 min}

objectives:
  # Fails: the first records of the morning wait for a consumer to start.
  - max(lag.time) < 30 s

expect:
  - min(consumers.members) == 0
  # 30 s until KEDA polls, 20 s to start, 3 s to form the group, and some time to catch up.
  - max(lag.time) < 75 s
