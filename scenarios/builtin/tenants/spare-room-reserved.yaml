# Question: How do tenants affect each other?
#
# The groups and nodes are the same as in spare-room-taken, but checkout's spare node is reserved
# for it.
#
# What happens:
# - At 10 min, reporting uses its own spare node, and its other 8 new consumers wait 4 min for a
#   node.
# - At 11 min, checkout starts its new consumers at once.
#
# Look at nodes.wait by group. The wait has moved to the less critical group, and nodes.time is
# unchanged.
scenario: spare-room-reserved
description: A critical group has a reserved spare node, so a less important group waits for nodes instead.
duration: 30 min
drain: 10 min
warmup: 1 min
replications: 6
seed: 1

cluster: {brokers: 3, controllers: 3, racks: 3, hardware: i3en.2xlarge}
topics:
  - {name: reports, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: orders, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - {name: jobs, topic: reports, instances: 24, record_size: 1 KiB, config: {acks: 1}, rate: {shape: steps, steps: [{at: 0 s, rate: 1k/s}, {at: 10 min, rate: 4k/s}]}}
  - {name: shop, topic: orders, instances: 24, record_size: 1 KiB, config: {acks: 1}, rate: {shape: steps, steps: [{at: 0 s, rate: 1k/s}, {at: 11 min, rate: 2500/s}]}}

consumers:
  - group: reporting
    topics: [reports]
    processing: {time: 4 ms}
    config: {max.poll.records: 50}
    protocol: cooperative
    startup: 10 s
    autoscaler: {kind: schedule, steps: [{at: 0 s, members: 8}, {at: 10 min, members: 24}]}
    nodes: {members: 8, start: 4 min, spare: 1}
  - group: checkout
    topics: [orders]
    processing: {time: 4 ms}
    config: {max.poll.records: 50}
    protocol: cooperative
    startup: 10 s
    autoscaler: {kind: schedule, steps: [{at: 0 s, members: 8}, {at: 11 min, members: 16}]}
    nodes: {members: 8, start: 4 min, spare: 1, reserved: true}

objectives:
  - max(lag.time{group=checkout}) < 15 s

expect:
  - min(nodes.wait{group=reporting}) == 4 min
  - max(nodes.wait{group=checkout}) == 0 s
  # A fifth of the 10 s startup time, plus the rebalance.
  - max(lag.time{group=checkout}) < 15 s
