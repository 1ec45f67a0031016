# A follower is killed with acks=1. Producers do not notice, but consumers stall.
#
# Fault: SIGKILL of broker 3, a follower of both partitions, which restarts after
# 12 s.
# Kafka: acks=1 needs only the leader. But consumers read only up to the high
# watermark, which is the lowest log end offset in the ISR. They get nothing new until
# the dead follower is fenced (7.0 to 10.1 s).
# Expected: almost no produce.stall, and delivery.latency and lag.time of up to 7 to
# 10 s. Nothing is lost.
scenario: follower-kill-acks-1
description: A follower is killed. Producers with acks=1 continue, but consumers stall until it is fenced.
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
    config: {acks: 1, linger.ms: 5, compression.type: none}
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
  - {at: 10 s, kind: broker_crash, target: broker 3, duration: 12 s}

objectives:
  - records.lost.acked == 0
  # Duplicates are possible only if the dead broker was the group's coordinator (one run in three).
  # franz-go gives up its partitions if two coordinator lookups in a row reach dead brokers, and
  # then rereads its uncommitted records.
  - P(records.duplicated.consumed > 0) < 0.5
  - elections.clean{topic=events} == 0
  # The leaders respond normally. At 250 records/s per partition, a gap of a second would be a
  # stall.
  - max(produce.stall) < 1 s
  # The first records after the kill wait until the fencing. That takes less than 11 s, but a consumer
  # that has to rejoin (see above; about 1 run in 40) takes longer.
  - max(delivery.latency) > 7 s
