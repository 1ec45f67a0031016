# Question: How do tenants affect each other?
#
# Two groups share a node pool with one spare node each. The less important group scales up first.
#
# What happens:
# - At 10 min, reporting starts 16 consumers at once on both spare nodes. Two new nodes are
#   requested.
# - At 11 min, checkout needs 8 more consumers and waits 3 min for those nodes. Meanwhile it
#   receives 2,500 records per second and can process only 2,000.
#
# Look at nodes.wait and lag.time by group. spare-room-reserved is the same scenario with a reserved
# node for checkout.
#
# Try:
#   --set consumers.reporting.nodes.spare=2
#       No group waits, at the cost of one more node around the clock.
scenario: spare-room-taken
description: One group takes all spare nodes, and a critical group waits minutes for new ones.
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
    nodes: {members: 8, start: 4 min, spare: 1}

objectives:
  # Fails. spare-room-reserved passes.
  - max(lag.time{group=checkout}) < 15 s

expect:
  - max(nodes.wait{group=reporting}) == 0 s
  - min(nodes.wait{group=checkout}) == 3 min
  # A fifth of the 190 s until the consumers have started, plus the rebalance.
  - max(lag.time{group=checkout}) > 35 s
  - max(lag.time{group=checkout}) < 60 s
