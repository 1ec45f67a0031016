# Question: How does a healthy cluster behave?
#
# A healthy cluster without faults, as a baseline for the other scenarios.
#
# What happens: four producers with the Java client's defaults (acks=all, idempotence, linger.ms=5)
# write to a topic with three replicas, and one group consumes it.
#
# Look at:
# - produce.latency: a record waits up to linger.ms in its batch, and then for the leader, both
#   followers' fetches and the response.
# - delivery.latency: a record is readable once the high watermark has passed it.
# - lag.committed: autoscalers and dashboards see a sawtooth from 0 to auto.commit.interval.ms x
#   rate = 6,000 records, or 3,000 on average, although lag.records is nearly 0.
# - network.in: each broker receives (1 + (RF - 1)) / 3 of the produced bytes. network.out covers
#   replication and the consumer group.
#
# Try:
#   --set producers.playback.config.acks=1
#       This shows the latency cost of acks=all.
#   --set producers.playback.config.linger.ms=0
#   --set producers.playback.rate=20000/s
#   --set cluster.hardware=m5.large-gp3
scenario: healthy-baseline
description: A healthy cluster under steady load, with no loss and no lag.
duration: 60 s
drain: 30 s
warmup: 5 s
replications: 20
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  racks: 3
  hardware: container

topics:
  - name: events
    partitions: 12
    replication_factor: 3
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 4
    rate: 1200/s
    record_size: 1 KiB
    client: java

consumers:
  - group: viewing-history
    topics: [events]
    members: 3
    protocol: cooperative
    processing: {time: 0.5 ms, distribution: exponential}
    client: java
    config: {auto.offset.reset: earliest}

objectives:
  - records.lost.acked == 0
  - p99(produce.latency) < 50 ms
  - max(lag.time) < 1 s

expect:
  # Without a fault, every record arrives exactly once and in order.
  - records.lost.acked == 0
  - records.lost.buffer == 0
  - records.lost.expired == 0
  - records.in_flight_at_end == 0
  - records.duplicated.produced == 0
  - records.duplicated.consumed == 0
  - records.out_of_order == 0
  # No broker is fenced and no consumer is evicted, because the timeouts are ample for a healthy
  # cluster.
  - fencings == 0
  - isr.shrinks == 0
  - rebalances == 0
  # linger.ms (5 ms) plus a few round trips of well under 1 ms. Ten times that would indicate
  # queueing.
  - p99(produce.latency) < 50 ms
  - p99(delivery.latency) < 100 ms
  # Each consumer can process 2,000/s and receives 400/s, so it is never far behind.
  - max(lag.time) < 1 s
