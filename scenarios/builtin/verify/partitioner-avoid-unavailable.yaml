# A leader is killed while a partitioner that avoids unavailable partitions routes unkeyed
# records.
#
# Fault: SIGKILL of the leader of events-0, which restarts after 12 s.
# Kafka: for 7.0 to 10.1 s, the metadata still lists the dead leader for two of six partitions.
# The partitioner skips partitions whose leader does not respond, so only records assigned before
# it notices have to wait.
# Expected: as in partitioner-default, but almost no records wait. The p99 of produce.latency is
# tens of ms instead of seconds.
scenario: partitioner-avoid-unavailable
description: A leader is killed, and a custom partitioner sends unkeyed records to other partitions.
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
    partitioner: avoid_unavailable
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
