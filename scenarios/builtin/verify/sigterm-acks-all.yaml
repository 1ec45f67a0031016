# A leader performs a controlled shutdown with acks=all.
#
# Fault: SIGTERM for the leader of events-0, which restarts after 10 s.
# Kafka: the controller moves the broker's leaderships and removes it from every
# ISR in one batch (ControllerShutdown). Brokers apply the change tens of ms
# apart. The old leader returns NOT_LEADER_OR_FOLLOWER with the new leader's ID,
# and franz-go switches at once. A follower that fetches too early backs off for
# 1 s.
# Expected: a stall of well under a second, or 1 s more in some runs. The
# election is clean, no session expires, and there is no loss and no duplicate.
scenario: sigterm-acks-all
description: A leader shuts down. acks=all pauses for less than a second and loses nothing.
duration: 25 s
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
  - {at: 10 s, kind: broker_stop, target: leader of events-0, duration: 10 s}

objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - elections.unclean == 0
  # A heartbeat, the append, metadata propagation, and 1 s for a follower that fetches too early.
  - max(produce.stall) < 3 s
  # The broker notifies the controller itself.
  - max(leader.failover) < 1 s
