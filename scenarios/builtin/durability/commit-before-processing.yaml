# Question: How are records lost without a broker failure?
#
# A consumer commits its offsets before it processes the records, and crashes in between.
#
# What happens: the next owner of a partition starts at the committed offset, whether or not the
# earlier records were processed (docs/kafka.md C.3). Here, offsets are committed when poll()
# returns. The same happens in an application that uses auto-commit, hands its records to a thread
# pool and polls again. Consumer 1 crashes partway through a poll. The new owner starts after those
# records, and they are silently skipped.
#
# How many: each fetch waits 500 ms, because fetch.min.bytes is not reached in that time. A poll
# therefore has 0.5 s x 133/s = 67 records, or 0.27 s of work. Half of the crashes interrupt a
# poll, and skip between 0 and 67 records. The mean over all crashes is 18. Committing after
# processing would duplicate these records and more. Offsets alone give either at-most-once or
# at-least-once delivery.
#
# Look at records.lost.skipped, and records.duplicated.consumed, which is at or near 0.
# durability.acked is 100 %, because Kafka still has every record.
#
# Try:
#   --set consumers.recommendations.commit=after_each_poll
#       One poll is processed twice instead.
#   --set consumers.recommendations.commit=after_processing
#       Up to 5 s of records are processed twice.
#   --set consumers.recommendations.config.fetch.min.bytes=1
#       Polls are small, so few records are skipped.
#   --set faults.0.duration="15 s"
#       The consumer returns. Commits during the rebalance are rejected, so some records are also
#       duplicated.
scenario: commit-before-processing
description: A consumer that commits before processing crashes, and the rest of its poll is skipped permanently.
duration: 45 s
drain: 30 s
warmup: 5 s
replications: 30
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  racks: 3
  hardware: container

topics:
  - name: events
    partitions: 6
    replication_factor: 3
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 2
    rate: 400/s
    record_size: 1 KiB
    client: java

consumers:
  - group: recommendations
    topics: [events]
    members: 3                         # 2 partitions and 133/s each
    protocol: cooperative
    processing: {time: 4 ms, distribution: fixed}
    commit: before_processing
    client: java
    config: {session.timeout.ms: 10000, fetch.min.bytes: 1048576, auto.offset.reset: earliest}

faults:
  - {at: 15 s, kind: consumer_crash, target: member 1 of recommendations}

objectives:
  # Fails: records that the crashed consumer had committed but not processed are skipped.
  - records.lost.skipped == 0

expect:
  # Kafka still has every record.
  - records.lost.acked == 0
  - records.in_flight_at_end == 0
  # Half of the crashes interrupt a poll.
  - P(records.lost.skipped > 0) > 0.2
  # A poll has 67 records, plus 4 standard deviations, or twice that if two fetches were combined.
  - max(records.lost.skipped) < 200
  - max(records.lost.skipped) > 20
  # A crash during the few milliseconds of a commit duplicates the one or two records (4 ms each)
  # that were processed by then.
  - max(records.duplicated.consumed) < 5
