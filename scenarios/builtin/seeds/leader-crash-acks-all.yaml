# Question: What is lost when a broker crashes or stops responding?
#
# This is the crash of leader-crash-acks-1 with acks=all and min.insync.replicas=2.
#
# What happens: a record is acknowledged once the whole ISR has it, not just min.insync.replicas.
# Any leader elected from the ISR therefore has it. Records that were appended but not acknowledged
# are retried. The broker remembers the last 5 batches of each idempotent producer, so retries cause
# no duplicates.
#
# The cost: each acknowledgement waits for the followers' next fetch, which adds milliseconds to
# produce.latency. Every partition that the crashed broker followed also stalls until it is fenced
# and leaves the ISR. That is three times as many partitions as with acks=1 (see
# follower-crash-acks-all).
#
# Look at records.lost.acked, which is 0 in every run, and records.duplicated.produced. Compare
# produce.stall and produce.availability with leader-crash-acks-1.
#
# Try:
#   --set producers.playback.config.enable.idempotence=false
#       Retries can cause duplicates.
#   --set topics.events.config.min.insync.replicas=3
#       Writes are rejected while any broker is down.
#   --set faults.0.kind=machine_loss
#       The page cache is lost too, but still no records are.
scenario: leader-crash-acks-all
description: A leader crashes with acks=all. Every in-sync replica has the acknowledged records, so nothing is lost.
duration: 40 s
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
    rate: 1000/s
    record_size: 1 KiB
    client: franz-go
    config: {acks: all, linger.ms: 5}

consumers:
  - group: viewing-history
    topics: [events]
    members: 3
    protocol: cooperative
    processing: {time: 0.5 ms, distribution: exponential}
    client: franz-go

faults:
  - {at: 15 s, kind: broker_crash, target: leader of events-0, duration: 15 s}

objectives:
  # A crash must never be able to lose an acknowledged record.
  - loss.bound.acked == 0
  # No write stalls for 30 s.
  - max(produce.stall) < 30 s

expect:
  # acks=all guarantees that no committed record is lost while one in-sync replica survives.
  - records.lost.acked == 0
  # Brokers deduplicate the retries of idempotent producers and preserve their order.
  - records.duplicated.produced == 0
  # franz-go has no delivery timeout, and its buffer of 50,000 records easily holds an instance's
  # 3,750 records of 15 s.
  - records.lost.buffer == 0
  - records.lost.expired == 0
  # As with acks=1, the client discovers the election with its refresh 5, 10 or 15 s after the
  # crash. In about half of the failovers, the second follower fetches from the new leader too early
  # and waits for replica.fetch.backoff.ms (1 s).
  - max(leader.failover) < 10.5 s
  - max(produce.stall) < 17 s
  # As with acks=1, consumers find the new leader within 19.3 s and then have 3.2 s of work. The
  # follower's 1 s backoff can add to that.
  - max(lag.time) < 24 s
