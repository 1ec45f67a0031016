# A leader is killed, and librdkafka producers with acks=1 and acks=all wait for the election.
#
# Fault: SIGKILL of broker 1, which leads one partition of each topic.
# Kafka: the controller fences the broker 3 to 4.5 s later. The clients keep requesting metadata
# until they find the new leaders.
# Expected: writes stall until shortly after the election, and acks=all loses nothing.
scenario: librdkafka-leader-killed
description: A leader is killed, and librdkafka producers with acks=1 and acks=all wait for the election.
duration: 13 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config:
    auto.leader.rebalance.enable: false
    offsets.topic.num.partitions: 3
    broker.session.timeout.ms: 4000
    broker.heartbeat.interval.ms: 1000
topics:
  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
  - {name: clicks, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, client: librdkafka, rate: 40/s, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: all}}
  - {name: tracking, topic: clicks, client: librdkafka, rate: 40/s, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events, clicks], client: librdkafka, members: 1, processing: {time: 0.5 ms}}
faults:
  - {at: 5 s, kind: broker_crash, target: leader of events-0}
objectives:
  - records.lost.acked{producer=playback} == 0
  - min(produce.stall) > 2.5 s
  - max(produce.stall) < 12 s
