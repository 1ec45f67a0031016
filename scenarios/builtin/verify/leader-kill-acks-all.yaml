# A leader is killed with acks=all. Writes stall, but nothing is lost.
#
# Fault: SIGKILL of the leader of events-0, which restarts after 12 s.
# Kafka: the controller fences it 7.0 to 10.1 s later, and elects the next in-sync replica in
# the assignment, which has every acknowledged record. The new leader's high watermark advances
# only after the whole ISR has fetched from it. A follower that fetches before the new leader
# has applied the change gets UNKNOWN_LEADER_EPOCH, and waits for replica.fetch.backoff.ms
# (1 s).
# Expected: leader.failover of 7.0 to 10.1 s. produce.stall adds the client's switch, and 1 s
# in some runs. Partitions that the broker follows stall as in follower-kill-acks-all. Nothing
# is lost, and idempotence prevents duplicates. metadata_min_age is 250 ms, because franz-go
# would otherwise need up to 5 s to find the new leader.
scenario: leader-kill-acks-all
description: A leader is killed. acks=all waits for the election and loses nothing.
duration: 30 s
drain: 30 s
warmup: 5 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config: {auto.leader.rebalance.enable: false}

topics:
  - name: events
    partitions: 3
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 2
    rate: 500/s
    record_size: 512 B
    keys: {count: 10000, skew: 0}
    client: franz-go
    config: {acks: all, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}

consumers:
  - group: readers
    topics: [events]
    members: 1
    protocol: cooperative
    processing: {time: 0.05 ms, distribution: fixed}
    client: franz-go
    config: {fetch.max.wait.ms: 500}
    client_options: {metadata_min_age: 250 ms}

faults:
  - {at: 10 s, kind: broker_crash, target: leader of events-0, duration: 12 s}

objectives:
  # Acknowledged records are on the whole ISR, which includes the new leader.
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - elections.unclean == 0
  # 9 s - U(0, 2 s) + U(0, 1.125 s), plus the controllers' append.
  - min(leader.failover) > 6.8 s
  - max(leader.failover) < 10.5 s
  # The fencing, metadata propagation, the client's refresh (250 ms plus backoff), and 1 s for a
  # follower that fetches too early.
  - max(produce.stall) < 13 s
