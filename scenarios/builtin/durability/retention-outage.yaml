# Question: How are records lost without a broker failure?
#
# The consumers are down for longer than the retention time, so records are deleted before they are
# read.
#
# What happens: both consumers crash at 15 s and return at 60 s, as after a bad release or a
# database outage. Producers keep writing. retention.ms is 20 s here; the default is a week, and
# clusters with expensive disks often keep a day or a few GB. Kafka deletes a segment when its
# newest record is older than that, whether or not it has been consumed. It checks every
# log.retention.check.interval.ms (5 s here, 5 min by default). The committed offset is then
# before the start of the log, so the fetch fails with OFFSET_OUT_OF_RANGE, and auto.offset.reset
# applies. earliest skips to the oldest remaining record, latest skips everything, and none stops
# the application (docs/kafka.md A.4, C.3).
#
# Look at records.lost.retention. There are no errors and no missing replicas, and durability.acked
# is 100 %. Only durability.end_to_end shows the loss. lag.time is the age of the oldest remaining
# record, so it stops growing when deletion starts. A lag that stays just above retention.ms is the
# warning sign. lag.records keeps growing, because it includes the deleted records.
#
# Try:
#   --set topics.events.config.retention.ms=60000
#       Retention is longer than the outage, so nothing is lost.
#   --set consumers.recommendations.config.auto.offset.reset=latest
#       The remaining records are skipped too.
#   --set topics.events.config.segment.ms=60000
#       Larger segments are kept for longer.
scenario: retention-outage
description: Consumers are down for longer than the retention time, so records are deleted before they are read.
duration: 80 s
drain: 30 s
warmup: 5 s
replications: 12
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  racks: 3
  hardware: container
  config: {log.retention.check.interval.ms: 5000}

topics:
  - name: events
    partitions: 6
    replication_factor: 3
    config: {min.insync.replicas: 2, retention.ms: 20000, segment.ms: 5000}

producers:
  - name: playback
    topic: events
    instances: 2
    rate: 300/s
    record_size: 1 KiB
    client: java

consumers:
  - group: recommendations
    topics: [events]
    members: 2
    protocol: cooperative
    processing: {time: 0.5 ms, distribution: exponential}
    client: java
    config: {session.timeout.ms: 10000, auto.offset.reset: earliest}

faults:
  - {at: 15 s, kind: consumer_crash, target: member 1 of recommendations, duration: 45 s}
  - {at: 15 s, kind: consumer_crash, target: member 2 of recommendations, duration: 45 s}

objectives:
  # Fails: records are deleted before they are read.
  - records.lost.retention == 0

expect:
  # The consumers return at 60 s and fetch at 63 s, after group.initial.rebalance.delay.ms (3 s).
  # The oldest remaining record is then 20 to 30 s old (5 s per segment and 5 s between checks),
  # so it dates from 33 s to 43 s. Everything between 15 s and that time is lost: at least 18 s
  # x 300/s, minus 4 standard deviations.
  - min(records.lost.retention) > 5100
  # Another retention check can occur in the 2.5 s that they need to catch up: at most 30.5 s x
  # 300/s, plus 4 standard deviations.
  - max(records.lost.retention) < 9550
  # No acknowledged record is lost for any other reason.
  - records.lost.acked == 0
  - records.lost.skipped == 0
  # Each consumer clears the remaining 30 s of 150/s at 2,000/s.
  - records.in_flight_at_end == 0
