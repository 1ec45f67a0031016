# A leader loses its link to one follower, and the ISR shrinks only slowly.
#
# Fault: from 10 s to 58 s, packets between brokers 1 (the leader) and 2 are dropped.
# Both still reach the controller, broker 3 and the clients, so neither is fenced.
# Kafka: a follower leaves the ISR when it has not caught up for
# replica.lag.time.max.ms (30 s), which the leader checks every 15 s (ReplicaManager,
# isr-expiration). Until then, acks=all and the high watermark wait for it. It rejoins
# by fetching once the link is back. The topic has one partition, because a follower
# that has the whole log stays in the ISR even without fetching, so an idle partition
# would shrink later.
# Expected: produce.stall is uniform between 30 and 45 s, with one ISR shrink and one
# expansion, no election and no loss. The request timeout is deliberately longer than
# the stall. With its default of 10 s, franz-go would get REQUEST_TIMED_OUT and retry.
scenario: isr-shrink-cut
description: A leader loses its link to one follower. acks=all stalls until the ISR shrinks, 30 to 45 s later.
duration: 70 s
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
    partitions: 1
    replication_factor: 3
    assignment: [[1, 2, 3]]
    config: {min.insync.replicas: 2}

producers:
  - name: playback
    topic: events
    instances: 2
    rate: 200/s
    record_size: 512 B
    client: franz-go
    config: {acks: all, linger.ms: 5, compression.type: none}
    client_options: {metadata_min_age: 250 ms, produce_request_timeout: 60 s}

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
  - {at: 10 s, kind: partition, between: [[broker 1], [broker 2]], duration: 48 s}

objectives:
  - records.lost.acked == 0
  - records.lost.expired == 0
  - fencings == 0
  - elections.clean{topic=events} == 0
  # 30 s since the follower was last caught up, which was during its last fetch.
  - min(produce.stall) > 29 s
  # Add up to 15 s until the leader's next check.
  - max(produce.stall) < 46.5 s
  - isr.shrinks == 1
