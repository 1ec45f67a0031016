# Two of three brokers are killed. Writes with acks=1 are acknowledged but unreadable.
#
# Fault: SIGKILL of brokers 2 and 3, the followers of both partitions. They restart after
# 20 s.
# Kafka: acks=1 does not depend on the ISR, so producers continue. But the high watermark
# stops, first because the dead brokers are still in the ISR, and then because the ISR is below
# min.insync.replicas (KAFKA-15583, since 3.7). Consumers get nothing, yet their lag looks
# normal, because it is measured up to the high watermark.
# Expected: no produce.stall. delivery.latency and lag.time reach 20 s plus the time to rejoin
# the ISR. Nothing is lost, because broker 1 survives.
scenario: two-brokers-killed-acks-1
description: Two of three brokers are killed. Writes with acks=1 continue, but consumers cannot read them.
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
  - {at: 12 s, kind: broker_crash, target: broker 2, duration: 20 s}
  - {at: 12 s, kind: broker_crash, target: broker 3, duration: 20 s}

objectives:
  - records.lost.acked == 0
  - elections.clean{topic=events} == 0
  # At 100/s per partition, a gap of a second would be a stall.
  - max(produce.stall) < 1 s
  # The first records after the kill wait until a follower returns.
  - max(delivery.latency) > 21 s
  - max(delivery.latency) < 32 s
