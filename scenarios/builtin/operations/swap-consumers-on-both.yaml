# Question: How do maintenance operations affect a cluster?
#
# A new cluster replaces an in-place upgrade. Producers move to it, fall back after an hour, and
# then move permanently. The application consumes from both clusters throughout.
#
# What happens: no records are copied and no offsets are translated, so nothing is duplicated or
# skipped. The cost is two clusters and two groups, and records with the same key can be reordered
# at each move.
#
# Look at consumers.time, and network.in by broker.
#
# Try:
#   --set consumers.on-new.members=2
#       Two consumers cannot keep up, so lag grows on the new cluster.
scenario: swap-consumers-on-both
description: Producers migrate to a new cluster while consumers read from both clusters. Nothing is processed twice.
duration: 6 h
drain: 10 min
warmup: 1 min
replications: 6
seed: 1

clusters:
  old: {kafka: "4.0", brokers: 6, controllers: 3, racks: 3, hardware: m7g.xlarge}
  new: {kafka: "4.3", brokers: 6, controllers: 3, racks: 3, hardware: m7g.xlarge}

topics:
  - {name: events, cluster: old, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: events, cluster: new, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - {name: apps, cluster: old, topic: events, instances: 10, rate: 10k/s, record_size: 1 KiB}

consumers:
  - {group: on-old, cluster: old, topics: [events], members: 12, processing: {time: 0.5 ms}}
  - {group: on-new, cluster: new, topics: [events], members: 12, processing: {time: 0.5 ms}}

faults:
  - {at: 1 h, kind: evacuation, target: cluster old, to: cluster new, duration: 1 h}
  - {at: 3 h, kind: evacuation, target: cluster old, to: cluster new}

objectives:
  - max(records.duplicated.consumed) < 100
  - max(lag.time) < 1 min

expect:
  - max(records.duplicated.consumed) == 0
  - max(records.lost.skipped) == 0
  - records.lost.acked == 0
