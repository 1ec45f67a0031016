# A librdkafka consumer that takes 500 records per call is killed, and the rest of its batch is
# lost.
#
# Fault: SIGKILL of consumer 1 of 2 while it works through a burst.
# Kafka: librdkafka stores the offsets of a batch when it returns the batch, and commits them within
# a second. Processing 500 records takes 2.5 s.
# Expected: the rest of the batch is skipped, unless the crash comes before that commit.
# librdkafka-batch-stored prevents the loss.
scenario: librdkafka-batch-killed
description: A librdkafka consumer that takes 500 records per call is killed, and the rest of its batch is lost.
duration: 16 s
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
topics:
  - {name: events, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, client: librdkafka, rate: {shape: steps, steps: [{at: 0 s, rate: 40/s}, {at: 4 s, rate: 1200/s}, {at: 6 s, rate: 40/s}]}, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: all, linger.ms: 50}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 2, processing: {time: 5 ms, batch: 500}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 1000, auto.commit.interval.ms: 1000}}
faults:
  - {at: 8 s, kind: consumer_crash, target: member 1 of readers}
objectives:
  - mean(records.lost.skipped) > 50
  - max(records.lost.skipped) <= 500
