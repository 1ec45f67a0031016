# A broker that leads no partitions is killed, and all writes stall.
#
# Fault: SIGKILL of broker 3, a follower of both partitions, which restarts
# after 12 s.
# Kafka: acks=all waits for the whole ISR, not just for min.insync.replicas.
# The dead broker stays in the ISR until it is fenced: 9 s - U(0, 2 s)
# since its last heartbeat + U(0, 1.125 s) until the next check. The high
# watermark stops until then (Partition.maybeIncrementLeaderHW).
# Expected: produce.stall of 7.0 to 10.1 s, with no election, error, loss
# or duplicate. The request timeout is 30 s, which avoids
# REQUEST_TIMED_OUT.
scenario: follower-kill-acks-all
description: A follower is killed, and writes with acks=all stall until it is fenced.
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
  - {at: 10 s, kind: broker_crash, target: broker 3, duration: 12 s}

objectives:
  # All leaders stay up, so nothing is lost or retried.
  - records.lost.acked == 0
  - records.lost.expired == 0
  - records.duplicated.produced == 0
  - elections.clean{topic=events} == 0
  # The minimum is the 9 s session minus the 2 s heartbeat interval.
  - min(produce.stall) > 6.8 s
  # The maximum is 9 s, plus 1.125 s until the controller's check, plus metadata propagation.
  - max(produce.stall) < 10.6 s
