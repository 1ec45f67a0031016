# A leader is killed while the client's default partitioner routes unkeyed records.
#
# Fault: SIGKILL of the leader of events-0, which restarts after 12 s.
# Kafka: for 7.0 to 10.1 s, the metadata still lists the dead leader for two of
# six partitions. franz-go sticks to a partition for 64 KiB, and then picks the
# next with the weight 1 / (buffered + 1). The stalled partitions get fewer and
# fewer records, but those already assigned have to wait.
# Expected: produce.stall lasts until the election. A few hundred of the thousands
# of records sent meanwhile wait for it. Compare with
# partitioner-avoid-unavailable.
scenario: partitioner-default
description: A leader is killed, and the default partitioner leaves some unkeyed records waiting.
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
    partitions: 6
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1]]
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 4
    rate: 1000/s
    record_size: 512 B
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
  - {at: 10 s, kind: broker_crash, target: leader of events-0, duration: 12 s}

objectives:
  - max(records.lost.acked) < 150
  - records.lost.expired == 0
  - records.lost.buffer == 0
  - min(leader.failover) > 6.8 s
  - max(leader.failover) < 10.5 s
