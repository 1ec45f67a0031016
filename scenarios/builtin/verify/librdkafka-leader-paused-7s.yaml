# A paused leader is replaced, but librdkafka producers wait until it resumes.
#
# Fault: SIGSTOP of broker 1, which leads one partition of each topic, and SIGCONT 7 s later.
# Kafka: new leaders are elected after 3 to 4.5 s. The pause is shorter than socket.timeout.ms (60
# s), so no request fails and the clients do not refresh their metadata.
# Expected: the stall equals the pause. With acks=1, the old leader acknowledges and loses the
# requests that it handles before it receives the new metadata.
scenario: librdkafka-leader-paused-7s
description: A paused leader is replaced, but librdkafka producers wait until it resumes.
duration: 15 s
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
  - {at: 5 s, kind: broker_pause, target: leader of events-0, duration: 7 s}
objectives:
  - records.lost.acked{producer=playback} == 0
  - min(produce.stall) > 6.5 s
  - max(produce.stall) < 10 s
