# The active one of three controllers is killed, and clients do not notice.
#
# Fault: SIGKILL of the active controller, which restarts after 10 s.
# Kafka: the other voters notice after controller.quorum.fetch.timeout.ms (2 s), and elect a new
# controller 2 to 3 s after the kill. Until then, there is no fencing, leader election or ISR
# change, but the data plane continues. Brokers discover the new controller, which gives each a full
# session from its activation.
# Expected: normal latencies, no fencing and no leader election.
scenario: controller-kill
description: The active controller is killed, and producers and consumers do not notice.
duration: 30 s
drain: 30 s
warmup: 5 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 3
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
  - {at: 12 s, kind: controller_crash, target: active controller, duration: 10 s}

objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - fencings == 0
  - isr.shrinks == 0
  - elections.clean{topic=events} == 0
  # At 167/s per partition, a gap of a second would be a stall.
  - max(produce.stall) < 1 s
