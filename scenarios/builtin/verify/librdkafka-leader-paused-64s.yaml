# A leader is paused for over a minute, and librdkafka clients give up on it after 60 s.
#
# Fault: SIGSTOP of broker 1, which leads one partition of each topic, and SIGCONT 64 s later.
# Kafka: new leaders are elected after 3 to 4.5 s. The clients find them when a request reaches
# socket.timeout.ms (60 s), which they check once per second.
# Expected: a stall of 60 to 62 s, which is twice that of the Java client.
scenario: librdkafka-leader-paused-64s
description: A leader is paused for over a minute, and librdkafka clients give up on it after 60 s.
duration: 70 s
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
  - {at: 5 s, kind: broker_pause, target: leader of events-0, duration: 64 s}
objectives:
  - records.lost.acked{producer=playback} == 0
  - min(produce.stall) > 59.5 s
  - max(produce.stall) < 66 s
