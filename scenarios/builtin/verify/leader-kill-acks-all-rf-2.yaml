# A leader is killed with acks=all and a replication factor of 2.
#
# Fault: SIGKILL of the leader of events-0, which restarts after 12 s.
# Kafka: with min.insync.replicas=1, acks=all waits for both replicas while both are in the ISR.
# When the leader is fenced, the other replica leads alone, and has every acknowledged record. It
# has no follower to wait for, so its high watermark advances at once, without a 1 s fetch
# backoff.
# Expected: as in leader-kill-acks-all, but without the extra second. Nothing is lost, although a
# second failure while the first broker is down could lose records.
scenario: leader-kill-acks-all-rf-2
description: A leader is killed with a replication factor of 2, and acks=all loses nothing.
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
    replication_factor: 2
    assignment: [[1, 2], [2, 3], [3, 1]]
    config: {min.insync.replicas: 1}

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
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - elections.unclean == 0
  - min(leader.failover) > 6.8 s
  - max(leader.failover) < 10.5 s
  # The fencing and the client's refresh. There is no follower that could fetch too early.
  - max(produce.stall) < 12 s
