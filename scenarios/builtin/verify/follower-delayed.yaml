# One follower has high latency for a while, which delays every write.
#
# Fault: from 7 s to 22 s, packets between broker 3, which leads nothing, and the other two
# brokers are delayed by 50 ms in each direction.
# Kafka: acks=all waits for the whole ISR. The leader learns that a follower has a record when
# the follower's next fetch asks for a later offset (Partition.updateFollowerFetchState).
# Fetches arrive once per round trip of 100 ms: one carries the record, and the next confirms
# it.
# Expected: produce.latency of 100 to 200 ms, and the same delivery.latency, because only
# committed records are readable. The follower keeps up and stays in the ISR. A broker handles
# one request per connection at a time (SocketServer mutes it), so the scenario uses twenty
# producers, which rarely have to wait for that. To see the effect with two, use
# --set producers.playback.instances=2
scenario: follower-delayed
description: A follower has a 50 ms delay each way for 15 s. acks=all waits one to two round trips, and the ISR stays complete.
duration: 25 s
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
    instances: 20
    rate: 40/s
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
  - {at: 7 s, kind: network_delay, between: [[broker 3], [broker 1, broker 2]], delay: 50 ms, duration: 15 s}

objectives:
  - records.lost.acked == 0
  - records.lost.expired == 0
  - isr.shrinks == 0
  - fencings == 0
  - elections.clean{topic=events} == 0
  # Three quarters of the records are affected, and each of those takes at least one round
  # trip.
  - p50(produce.latency) > 100 ms
  # They take at most two round trips, except for the few that wait for their connection.
  - p50(produce.latency) < 200 ms
