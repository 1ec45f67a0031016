# Two of three brokers are killed. Writes with acks=all are rejected and retried.
#
# Fault: SIGKILL of brokers 2 and 3, the followers of both partitions. They
# restart after 20 s. The controller is a dedicated node, so the quorum
# survives.
# Kafka: each broker is fenced after 7.0 to 10.1 s. The ISR is then {1}, below
# min.insync.replicas=2. Requests in flight get no response until they time out
# (10 s here, REQUEST_TIMED_OUT; J.7), and new ones fail with
# NOT_ENOUGH_REPLICAS. franz-go retries both after each metadata refresh, every
# 250 ms here. Writes resume when a follower rejoins the ISR. Records already in
# the leader's log are deduplicated by their sequence numbers.
# Expected: produce.stall of 20 s, plus the time to start and rejoin the ISR.
# There is no loss and no duplicate.
scenario: two-brokers-killed-acks-all
description: Two of three brokers are killed. acks=all is rejected until one returns, and nothing is lost.
duration: 50 s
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
    assignment: [[1, 2, 3], [1, 3, 2]]
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 2
    rate: 200/s
    record_size: 512 B
    keys: {count: 10000, skew: 0}
    client: franz-go
    config: {acks: all, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 10 s}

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
  - {at: 12 s, kind: broker_crash, target: broker 2, duration: 20 s}
  - {at: 12 s, kind: broker_crash, target: broker 3, duration: 20 s}

objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - records.lost.expired == 0
  - elections.clean{topic=events} == 0
  # 20 s of downtime and at least 0.5 s to start, usually without any acknowledgement. If
  # one follower had replicated one more record than the other, that record commits when
  # the other leaves the ISR, at most 10.1 s after the kill, which splits the stall in
  # two.
  - min(produce.stall) > 10.4 s
  - median(produce.stall) > 20.5 s
  # Add the startup, the registration and rejoining the ISR.
  - max(produce.stall) < 32 s
