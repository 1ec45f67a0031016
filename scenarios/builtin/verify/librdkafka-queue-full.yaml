# A leader is paused, and the full queue of a librdkafka producer rejects records at once.
#
# Fault: SIGSTOP of the leader of events-0 for 4 s, which is less than its session timeout.
# Kafka: the broker has a replica of every partition, so nothing is acknowledged. The queue of 100
# records is full after 1 s, and produce then fails with QUEUE_FULL instead of blocking.
# Expected: the 300 records of the remaining 3 s are dropped.
scenario: librdkafka-queue-full
description: A leader is paused, and the full queue of a librdkafka producer rejects records at once.
duration: 11 s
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
  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, client: librdkafka, rate: 100/s, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: all, queue.buffering.max.messages: 100}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 1, processing: {time: 0.5 ms}}
faults:
  - {at: 5 s, kind: broker_pause, target: leader of events-0, duration: 4 s}
objectives:
  - records.lost.acked == 0
  # The number of arrivals in 4 s has a standard deviation of 20.
  - min(records.lost.buffer) > 200
  - max(records.lost.buffer) < 420
