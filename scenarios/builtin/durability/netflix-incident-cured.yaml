# Question: Does a publish buffer or another partitioner help?
#
# This is netflix-incident with producers that route around the failed broker. Only these settings
# differ:
#
# - acks: 1. The leader responds on its own, so a dead follower blocks nothing, and no request waits
#   for another partition.
# - partitioner: avoid_under_replicated. Records without a key go to responsive, fully replicated
#   partitions, if there are any.
# - metadata.max.age.ms: 1000. The partitioner relies on metadata. A partition with a dead follower
#   returns no errors, so the client would otherwise refresh only after the default of 5 min.
# - buffer.memory: 8 MiB and max.block.ms: 0. The buffer is bounded and never blocks. Records that
#   do not fit are dropped and counted. It holds 2.5 s of records and never fills up here.
#
# The cost: an acknowledged record is lost if broker 1 crashes in the millisecond or two before its
# follower has it. Consumers are not helped either. For up to 11 s, until the ISR and the metadata
# change, records still go to the 5 partitions that lost their follower. They are acknowledged but
# unreadable until broker 1 returns, because the high watermark does not advance below
# min.insync.replicas, whatever the acks (KAFKA-15583). Ordering is lost too, since only records
# without a key can be rerouted.
#
# Run `kafkasim compare netflix-incident netflix-incident-cured` and look at:
# - records.lost.acked and records.lost.expired.
# - The p99 of produce.latency, and produce.availability.
# - produce.stall: requests in flight to broker 1 still wait for the election.
# - delivery.latency, whose maximum does not improve.
#
# Try:
#   --set producers.publishers.config.metadata.max.age.ms=300000
#       With the default, a sixth of all records go to unreadable partitions.
#   --set producers.publishers.config.acks=all
#       The partitioner alone does not help, and the non-blocking buffer drops records.
#   --set topics.playback.config.min.insync.replicas=1
#       The records are readable too.
scenario: netflix-incident-cured
description: One of six brokers crashes, but producers with acks=1 and a non-blocking buffer write around the under-replicated partitions.
duration: 190 s
drain: 60 s
warmup: 5 s
replications: 8
seed: 1

cluster:
  kafka: "4.3"
  brokers: 6
  controllers: 1
  racks: 3
  hardware: container

topics:
  - name: playback
    partitions: 30                     # every pair of brokers, in both orders
    replication_factor: 2
    assignment: [
      [1, 2], [1, 3], [1, 4], [1, 5], [1, 6],
      [2, 1], [2, 3], [2, 4], [2, 5], [2, 6],
      [3, 1], [3, 2], [3, 4], [3, 5], [3, 6],
      [4, 1], [4, 2], [4, 3], [4, 5], [4, 6],
      [5, 1], [5, 2], [5, 3], [5, 4], [5, 6],
      [6, 1], [6, 2], [6, 3], [6, 4], [6, 5],
    ]
    config: {min.insync.replicas: 2}

producers:
  - name: publishers
    topic: playback
    instances: 2
    rate: 400/s
    record_size: 8 KiB
    client: java
    partitioner: avoid_under_replicated
    config: {acks: 1, buffer.memory: 8388608, max.block.ms: 0, metadata.max.age.ms: 1000}

consumers:
  - group: viewing-history
    topics: [playback]
    members: 3
    protocol: cooperative
    processing: {time: 0.5 ms, distribution: exponential}
    client: java
    config: {auto.offset.reset: earliest}

faults:
  - {at: 10 s, kind: broker_crash, target: broker 1, duration: 150 s}

objectives:
  # netflix-incident fails both.
  - max(records.lost.expired) < 10
  - max(produce.stall) < 15 s

expect:
  # Broker 1 receives a sixth of 400/s, so its last millisecond or two hold a record or two. The
  # limit is one request per producer.
  - max(records.lost.acked) < 10
  # No record waits long enough to expire or to fill a buffer.
  - records.lost.expired == 0
  - records.lost.buffer == 0
  # linger.ms (5 ms) plus a round trip. At most one record in several thousand is in flight to
  # broker 1.
  - p99(produce.latency) < 50 ms
  # Such a record waits for the fencing (at most 10.1 s) and the client's next metadata refresh.
  - max(produce.stall) < 12 s
  # 5 of 30 partitions have no leader for at most 10.1 s out of 185 s, which is 0.9 %.
  - produce.availability > 0.98
  # A sixth of 400/s for 8 to 11 s, or about 1 % of all records, is consumed only when broker 1
  # returns after 150 s.
  - p95(delivery.latency) < 1 s
  - max(delivery.latency) > 140 s
