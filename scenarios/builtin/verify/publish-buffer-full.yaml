# A leader is down, the client's buffer fills up, and healthy partitions stall too.
#
# Fault: SIGKILL of the leader of events-0, which restarts after 12 s.
# Kafka: keyed records cannot go elsewhere, so the dead leader's third of the load (67/s
# per instance) stays in the buffer. max_buffered_records is 200 here, so it is full
# after 3 s. From then until the election, records for every partition wait for buffer
# space. A Java client would drop them after max.block.ms, but franz-go blocks
# indefinitely.
# Expected: produce.latency of up to 4 to 7 s even on partitions that never lost their
# leader. Records are late, but none is lost.
scenario: publish-buffer-full
description: A leader is killed, and its keyed records fill a small buffer, which stalls the other partitions too.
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
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 2
    rate: 400/s
    record_size: 512 B
    keys: {count: 10000, skew: 0}
    client: franz-go
    config: {acks: 1, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 30 s, max_buffered_records: 200}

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
  - max(records.lost.acked) < 40
  # The buffers are full for most of the outage, which delays more than a tenth
  # of the run's records. The dead leader's third alone would be less than a
  # tenth.
  - p90(produce.latency) > 1 s
  # The client blocks indefinitely, so nothing is dropped.
  - records.lost.buffer == 0
  - records.lost.expired == 0
  - min(produce.stall) > 6.8 s
  - max(produce.stall) < 12 s
