# Question: How do maintenance operations affect a cluster?
#
# This is brokers-added-in-a-day with an overly cautious throttle.
#
# What happens: a new broker's replicas receive 10 MB/s of new records, but it may fetch only
# 8 MB/s. It never catches up. A warning reports this before the simulation starts.
#
# Try:
#   --set faults.0.throttle=50MB/s
scenario: throttle-below-the-traffic
description: A reassignment never finishes, because its throttle is below the incoming traffic.
duration: 24 h
drain: 10 min
warmup: 1 min
replications: 6
seed: 1

cluster: {brokers: 6, controllers: 3, racks: 3, hardware: m7g.xlarge}

topics:
  - {name: events, partitions: 120, replication_factor: 3, config: {min.insync.replicas: 2, retention.ms: 43200000}}

producers:
  - {name: apps, topic: events, instances: 10, rate: 30 MB/s, record_size: 1 KB}

faults:
  - {at: 13 h, kind: add_brokers, count: 3, throttle: 8 MB/s}

objectives:
  # Fails: the old brokers carry the full load until the end.
  - max(network.in{broker=1}) < 12 MB/s

expect:
  - records.lost.acked == 0
  # A sixth of 3 x 30 MB/s, as before, because no replica has left this broker.
  - p50(network.in{broker=1}) > 14 MB/s
