# A combined node that is both a leader and the active controller is killed.
#
# Fault: SIGKILL of the active controller among three combined nodes. It leads one
# partition, and restarts after 20 s.
# Kafka: the quorum first elects a new controller, which takes 2 to 3 s. The dead
# broker then gets a full 9 s session from that activation
# (ClusterControlManager.activate). The checks start a moment later, so the eighth one
# finds the session expired.
# Expected: leader.failover and produce.stall of 10.5 to 12 s, compared with 7 to 10 s
# with a dedicated controller. Nothing is lost.
scenario: combined-leader-kill
description: A combined node that is the active controller is killed, so a controller election delays the leader failover.
duration: 45 s
drain: 40 s
warmup: 5 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 0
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
  - {at: 12 s, kind: controller_crash, target: active controller, duration: 20 s}

objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - elections.unclean == 0
  # The last metadata fetch can be 500 ms old, so the 2 s timeout takes at least 1.5 s. The 9 s
  # session follows.
  - min(leader.failover) > 10.4 s
  # Up to 2.6 s for the controller election, another 2 s if the vote is split (observed on real
  # controllers), the 9 s session, and metadata propagation.
  - max(leader.failover) < 14 s
  # Add the client's metadata refresh, and 1 s for a follower that fetches too early.
  - max(produce.stall) < 16.5 s
