# A follower is isolated for 20 s, which stalls its partitions twice.
#
# Fault: from 12 s to 32 s, packets are dropped between broker 3, which leads
# nothing, and the other brokers and the controller.
# Kafka: the first stall lasts until the follower is fenced and leaves the ISR. The
# second starts when it is unfenced. It counts as eligible and caught up, because its
# last fetch is less than 30 s old, so the high watermark waits for it
# (Partition.maybeIncrementLeaderHW, isReplicaIsrEligible). Its fetchers must first
# back off and reconnect (J.6). A restarted broker has a new epoch and does not cause
# this.
# Expected: produce.stall of 7.0 to 10.1 s from the first stall. The second one lasts
# a few seconds and shows in lag.time and the p99 of produce.latency.
scenario: follower-isolated-20s
description: A follower is isolated for 20 s. acks=all stalls when it drops out, and again when it returns.
duration: 55 s
drain: 40 s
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
    partitions: 2
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 1, 3]]  # broker 3 leads no partition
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
  - {at: 12 s, kind: partition, between: [[broker 3], [broker 1, broker 2, controller 101]], duration: 20 s}

objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - elections.clean{topic=events} == 0
  - min(produce.stall) > 6.8 s
  - max(produce.stall) < 10.6 s
