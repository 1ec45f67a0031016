# A follower is killed under acks=1: producers notice nothing, consumers everything.
#
# Broken: SIGKILL of broker 3, a follower of both partitions; it starts again after 12
# s.
# Kafka: acks=1 is answered by the leader alone. But the high watermark is the least log
# end of the ISR whatever the producers ask for, and consumers read below it: until the
# dead follower is fenced (7.0 to 10.1 s) they get nothing new.
# To be seen: produce.stall next to nothing; delivery.latency and lag.time of up to 7 to
# 10 s; nothing lost.
scenario: follower-kill-acks-1
description: A follower is killed; acks=1 producers go on, and consumers stall until it is fenced.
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
    assignment: [[1, 2, 3], [2, 1, 3]]  # broker 3 leads none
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
  # Only where the dead broker coordinated the group, in one of three, may the reader have to
  # join anew, and reads again what it had not committed: franz-go gives its partitions up
  # when two look-ups for the coordinator in a row meet dead brokers.
  - P(records.duplicated.consumed > 0) < 0.5
  - elections.clean{topic=events} == 0
  # The leaders answer as ever. At 250 records/s a partition a gap of a second would be
  # a stall.
  - max(produce.stall) < 1 s
  # The records of the beginning of the freeze waited for all of it.
  - max(delivery.latency) > 7 s
  # A consumer that has to rejoin (see above; about 1 run in 40) exceeds this limit.
  - max(delivery.latency) < 11 s
