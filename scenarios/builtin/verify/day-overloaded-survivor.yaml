# A broker with a slow CPU has to take over the partitions of another.
#
# Fault: broker 2 is 12 times slower from 5 s to 45 s, and broker 1 shuts down at 15 s.
# Kafka: broker 2 then leads the partition that it only followed. Each batch holds one record, so the
# producer cannot compensate with larger requests.
# Expected: on two cores, records queue in the producer until the CPU recovers. Nothing is lost.
scenario: day-overloaded-survivor
description: A broker with a slow CPU becomes the leader of a busy partition, and records queue in the producer.
duration: 55 s
drain: 30 s
warmup: 4 s
replications: 20
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  hardware: container
  config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3}
topics:
  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, rate: 150/s, record_size: 512 B, config: {acks: all, batch.size: 600}}
consumers:
  - {group: readers, topics: [events], members: 1, processing: {time: 0.1 ms}}
faults:
  - {at: 5 s, kind: slow_cpu, target: broker 2, factor: 12, duration: 40 s}
  - {at: 15 s, kind: broker_stop, target: broker 1}
objectives:
  - records.lost.acked == 0
  - records.lost.expired == 0
