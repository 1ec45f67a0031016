# A broker restarts right after a clean shutdown, and has to wait before it can register.
#
# Fault: SIGTERM for the leader of led-0, which restarts as soon as its process has exited.
# Kafka: even after a clean shutdown, the new process is rejected (DUPLICATE_BROKER_REGISTRATION)
# until 9 s after the old one's last heartbeat. It retries every 2 s (KAFKA-17793; A.10).
# Leadership moved during the shutdown, so writes are barely affected, but the partitions are
# under-replicated meanwhile.
# Expected: produce.stall of at most about a second, and under_replicated.time of two partitions x 9
# to 12 s. Restarting in less than 9 s gains nothing.
scenario: restart-after-sigterm
description: A broker that restarts right after SIGTERM cannot register until 9 s after its last heartbeat.
duration: 35 s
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
  - name: led
    partitions: 1
    replication_factor: 3
    assignment: [[1, 2, 3]]
    config: {min.insync.replicas: 2}
  - name: followed
    partitions: 1
    replication_factor: 3
    assignment: [[2, 1, 3]]
    config: {min.insync.replicas: 2}

producers:
  - name: to-led
    topic: led
    instances: 1
    rate: 200/s
    record_size: 512 B
    client: franz-go
    config: {acks: all, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}
  - name: to-followed
    topic: followed
    instances: 1
    rate: 200/s
    record_size: 512 B
    client: franz-go
    config: {acks: all, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s}

faults:
  - {at: 10 s, kind: broker_stop, target: leader of led-0, duration: 100 ms}

objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - max(produce.stall) < 3 s
  # Two partitions, from the shutdown until 9 s after the last heartbeat, which can be up to 4 s
  # after the ISR change.
  - min(under_replicated.time) > 16 s
  # Add the next registration attempt (every 2 s), the metadata and the first fetches.
  - max(under_replicated.time) < 34 s
