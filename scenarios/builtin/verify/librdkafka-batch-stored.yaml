# A librdkafka consumer that stores offsets after processing is killed, and nothing is lost.
#
# Fault: as in librdkafka-batch-killed, but the group uses the consumer protocol.
# Kafka: with enable.auto.offset.store=false, only processed records are committed.
# Expected: no record is skipped, and up to 1 s of work (200 records) is repeated.
scenario: librdkafka-batch-stored
description: A librdkafka consumer that stores offsets after processing is killed, and nothing is lost.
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
    group.consumer.min.session.timeout.ms: 6000
    group.consumer.session.timeout.ms: 6000
    group.consumer.min.heartbeat.interval.ms: 1000
    group.consumer.heartbeat.interval.ms: 1000
topics:
  - {name: events, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, client: librdkafka, rate: {shape: steps, steps: [{at: 0 s, rate: 40/s}, {at: 4 s, rate: 1200/s}, {at: 6 s, rate: 40/s}]}, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: all, linger.ms: 50}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 2, protocol: consumer, processing: {time: 5 ms, batch: 500}, config: {enable.auto.offset.store: false, auto.commit.interval.ms: 1000}}
faults:
  - {at: 8 s, kind: consumer_crash, target: member 1 of readers}
objectives:
  - records.lost.skipped == 0
  - max(records.duplicated.consumed) < 250
