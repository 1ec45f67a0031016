# A broker is killed and restarted at once. Partitions that it led stall for longer than those
# that it followed.
#
# Fault: SIGKILL of the leader of led-0. It restarts after half a second, which is as fast as a
# container engine allows.
# Kafka: its registration is rejected until 9 s after the old process's last heartbeat, and it
# is not fenced earlier, so its own partition has no leader for 8 to 9 s. But the broker is
# still in the ISR, and the new process fetches before it is registered (with broker epoch -1).
# Partitions that it follows resume once it is up, after 2 to 3 s (J.12). If the registration is
# accepted before the next check for stale brokers, it moves the leadership itself, without a
# fencing.
# Expected: produce.stall{topic=led} of 7 to 11 s. produce.stall{topic=followed} is the startup
# time.
scenario: restart-after-sigkill
description: A leader is killed and restarted at once. Its own partition waits for the session timeout, and the others only for its startup.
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
  - {at: 10 s, kind: broker_crash, target: leader of led-0, duration: 500 ms}

objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  # The session timeout, as if the broker had stayed down, and 1 s for a follower that fetches too
  # early.
  - min(produce.stall{topic=led}) > 6.8 s
  - max(produce.stall{topic=led}) < 13 s
  # Only the startup and log recovery: a median of 3 s, and longer once in several hundred runs.
  # Add a backoff of 1 s.
  - max(produce.stall{topic=followed}) < 12 s
