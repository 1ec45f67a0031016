# A franz-go consumer keeps fetching from its follower after that broker has died.
#
# Fault: SIGKILL of broker 2, the follower in zone b, at 5 s. It is fenced about 4 s later.
# Kafka: the leader redirects a consumer, but never recalls it. franz-go asks the leader again only
# after RecheckPreferredReplicaInterval (30 min).
# Expected: `distant` resumes when the broker is fenced, and `nearby` reads nothing more.
scenario: cloud-follower-killed
description: A franz-go consumer keeps fetching from its follower after that broker has died.
duration: 16 s
drain: 2 s
warmup: 4 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  racks: [a, b, c]
  config:
    auto.leader.rebalance.enable: false
    offsets.topic.num.partitions: 3
    broker.session.timeout.ms: 4000
    broker.heartbeat.interval.ms: 1000
    replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
topics:
  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}
producers:
  - name: playback
    topic: events
    rate: 20/s
    record_size: 512 B
    client: franz-go
    config: {acks: all, compression.type: none}
    client_options: {metadata_min_age: 250 ms}
consumers:
  - {group: nearby, topics: [events], members: 1, processing: {time: 0.05 ms}, client: franz-go, config: {client.rack: b}}
  - {group: distant, topics: [events], members: 1, processing: {time: 0.05 ms}, client: franz-go}
faults:
  - {at: 5 s, kind: broker_crash, target: broker 2}
objectives:
  # The run ends 13 s after the fault.
  - max(lag.time{group=nearby}) > 12 s
  # The high watermark stalls for the session timeout, plus an eighth of it.
  - max(lag.time{group=distant}) < 6 s
