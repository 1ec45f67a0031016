# Question: Does a publish buffer or another partitioner help?
#
# One of six brokers crashes, and producers with acks=all back up on every broker.
#
# This is based on an incident at Netflix (S. Podila, QCon Plus 2021), translated to Kafka 4.x. It
# has two replicas like Keystone (docs/kafka.md F), min.insync.replicas=2, records without keys, and
# the Java client's defaults. Each pair of brokers shares two partitions, as in any large topic.
#
# - 10 s: Broker 1 crashes. It leads 5 of the 30 partitions and follows 5 more, one on each other
#   broker. acks=all waits for the whole ISR (docs/kafka.md A.6), so all 10 stall. A request
#   completes only when all of its partitions do, and a broker handles one request per connection at
#   a time (D). One stalled partition therefore blocks a producer's whole connection. Within
#   milliseconds, all five healthy brokers are blocked, and nothing is written.
# - 19 s (17.0 to 20.1 s): Broker 1 is fenced. The affected partitions now have an ISR of one,
#   below min.insync.replicas. Requests that are already waiting get no response until they time out
#   (J.7).
# - 20 s: The buffers are full. 32 MiB hold 2,048 batches of 16 KiB, each with one 8 KiB record,
#   at 200/s. From now on, send() blocks the callers.
# - 40 s: request.timeout.ms (30 s) expires, and the clients retry. The stalled partitions now
#   fail at once with NOT_ENOUGH_REPLICAS, and the other 20 resume. A third of the buffered records
#   belong to the 10 stalled partitions and stay in the buffers.
# - 130 s: delivery.timeout.ms (2 min) expires, and those records are lost.
# - 160 s: Broker 1 returns.
#
# acks=all works as promised: no acknowledged record is lost. The lost records were never
# acknowledged. netflix-incident-cured differs only in its producer settings. It uses the same names
# and seed, so it has the same records and the same broker timing.
#
# Look at records.lost.expired, the p99 of produce.latency, produce.stall and produce.availability.
#
# Try:
#   kafkasim compare netflix-incident netflix-incident-cured
#   --set topics.playback.config.min.insync.replicas=1
#       The stall ends with the fencing, but records are then acknowledged with one replica.
#   --set producers.publishers.config.max.block.ms=5000
#       Callers block for less time, and records that do not fit from 20 s to 35 s are dropped.
#   --set producers.publishers.partitioner=avoid_under_replicated
#       On its own, this helps very little.
scenario: netflix-incident
description: One of six brokers crashes, and producers with acks=all back up on every broker. Records buffered for its partitions expire.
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
    config: {acks: all}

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
  # Both fail. netflix-incident-cured passes them.
  - max(records.lost.expired) < 10
  - max(produce.stall) < 15 s

expect:
  # acks=all loses no acknowledged records.
  - records.lost.acked == 0
  # A third of two buffers is 2 x 2,048 / 3 = 1,365, minus 4 standard deviations of 30 each.
  - min(records.lost.expired) > 1240
  # When the other two thirds drain, at most a third of the records that replace them also get
  # stuck, which adds 910. After that, the adaptive partitioner avoids the long queues
  # (docs/kafka.md B.2).
  - max(records.lost.expired) < 2500
  # Callers block from 20 s to 40 s, which is less than max.block.ms (60 s).
  - records.lost.buffer == 0
  # A sixth of all records are sent during the total stall, and wait for up to 30 s.
  - p99(produce.latency) > 20 s
  # A record for a stalled partition expires after 2 min. The next one waits until broker 1 is
  # back, which takes 150 s plus its startup time.
  - min(produce.stall) > 120 s
  - max(produce.stall) < 170 s
  # 10 of 30 partitions are unavailable for 150 to 160 s out of 185 s.
  - produce.availability < 0.75
  - produce.availability > 0.7
