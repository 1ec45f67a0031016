# Question: How do maintenance operations affect a cluster?
#
# Three brokers are added to six that retain 12 h of 30 MB/s. Does the rebalancing finish in 4 h?
#
# What happens: each new broker receives a ninth of 3 x 1.3 TB, or 430 GB. It also receives
# 10 MB/s of new records, which count against its throttle. It therefore gains 50 - 10 MB/s and
# needs 3 h.
#
# Look at reassign.time, and network.in of broker 7.
#
# Try:
#   kafkasim compare brokers-added-in-a-day --vary faults.0.throttle=25MB/s,50MB/s,200MB/s
scenario: brokers-added-in-a-day
description: A cluster grows from six to nine brokers under load. The throttle determines whether this takes less than four hours.
duration: 24 h
drain: 10 min
warmup: 1 min
replications: 6
seed: 1

# Assumes that the latencies were measured. For your cluster, use kafkasim calibrate instead.
cluster: {brokers: 6, controllers: 3, racks: 3, hardware: {profile: m7g.xlarge, calibrated: true}}

topics:
  - {name: events, partitions: 120, replication_factor: 3, config: {min.insync.replicas: 2, retention.ms: 43200000}}

producers:
  - {name: apps, topic: events, instances: 10, rate: 30 MB/s, record_size: 1 KB}

faults:
  - {at: 13 h, kind: add_brokers, count: 3, throttle: 50 MB/s}

objectives:
  - max(reassign.time) < 4 h
  - p99(produce.latency) < 50 ms

expect:
  - records.lost.acked == 0
  # 3 h, plus half a 1 GiB segment in each of 40 logs. The data may be spread unevenly over the
  # leaders that send it.
  - min(reassign.time) > 2.9 h
  - max(reassign.time) < 4 h
