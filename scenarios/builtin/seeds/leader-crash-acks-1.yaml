# Question: What is lost when a broker crashes or stops responding?
#
# A leader crashes while its producers use acks=1.
#
# What happens: broker_crash kills the broker process without a controlled shutdown. After
# broker.session.timeout.ms (9 s), the controller fences it. For each partition that it led, the
# first live in-sync replica in the assignment becomes leader. Clients find the new leaders with
# their next metadata refresh. franz-go refreshes when the connection breaks, and then at most every
# 5 s.
#
# With acks=1, the leader acknowledges a record as soon as it is in its own log. A record that was
# acknowledged but not yet sent to a follower is lost in the crash. Followers' fetches wait at the
# leader and are answered right after the append. At this rate, most crashes therefore lose nothing,
# and the others lose a batch or two. The mean hides this, so also check how many runs lose records,
# and the worst case in loss.bound.acked.
#
# Look at:
# - records.lost.acked.
# - produce.stall: about 10 s, for the fencing after about 8.6 s and the client's next refresh.
# - leader.failover: 9 s - U(0, 2 s) + U(0, 1.125 s), depending on the timing of the last
#   heartbeat and of the controller's check.
#
# Try:
#   --set producers.playback.config.acks=all
#       Nothing is lost. Compare the latency.
#   --set cluster.config.broker.session.timeout.ms=3000
#       The stall is shorter.
#   --set faults.0.kind=broker_pause
#       A paused leader loses far more.
scenario: leader-crash-acks-1
description: A leader crashes with acks=1. It loses the records that it had not yet replicated, which is usually none.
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
    config: {acks: 1, linger.ms: 5}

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
  # A crash must never be able to lose an acknowledged record. Fails, because a batch that no
  # follower has yet is lost. leader-crash-acks-all passes.
  - loss.bound.acked == 0
  # No write stalls for 30 s.
  - max(produce.stall) < 30 s

expect:
  # A crash can lose only what was acknowledged in the last millisecond or two: one request of a few
  # records from each of the 4 instances.
  - max(records.lost.acked) < 50
  # Each leader receives a batch about every 6 ms and replicates it within a millisecond or two, so
  # well under half of all crashes lose one.
  - P(records.lost.acked > 0) < 0.5
  # franz-go has no delivery timeout and buffers 50,000 records per instance. The crashed leader's
  # partitions receive at most 1,250 per instance in 15 s.
  - records.lost.buffer == 0
  - records.lost.expired == 0
  # The 9 s session, up to 1.125 s until the controller's check, and metadata propagation.
  - max(leader.failover) < 10.5 s
  # An election that takes more than 10 s is discovered by the refresh at 15 s after the crash,
  # and any other by the refresh at 10 s.
  - max(produce.stall) < 16 s
  # Consumers retry after backoffs of 0.25, 0.5, 1, 2 and 4 s, each up to 20 % longer, and then
  # after another 10 s: 19.3 s in total. The 6,450 records that the leader's 4 partitions receive
  # meanwhile take one consumer 3.2 s at 0.5 ms each. In one run out of eight, a consumer asks a
  # dead broker for its coordinator twice in a row and gives up its partitions. It gets them back
  # within 22 s of the crash, resumes from a commit up to 5 s before the crash, and catches up in
  # 4 s.
  - max(lag.time) < 31 s
