# A leader shuts down, and the client libraries differ in how soon they find the new one.
#
# Fault: SIGTERM for broker 1, which leads one partition of each topic.
# Kafka: the controller moves its leaderships before it exits.
# Expected: short stalls. kafka-go refreshes its metadata only on a timer of up to 6 s, and with
# acks=0 it loses the batches that the old leader rejects.
# Each library's first producer has its defaults, and the second has other acks.
scenario: clients-leader-stopped
description: A leader shuts down, and the client libraries differ in how soon they find the new one.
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
topics:
  - {name: sarama-acks-1, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
  - {name: sarama-acks-all, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
  - {name: kafka-go-acks-0, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
  - {name: kafka-go-acks-all, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
  - {name: kafkajs-acks-all, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
  - {name: kafkajs-acks-1, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
  - {name: kafka-python-2-acks-1, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
  - {name: kafka-python-2-acks-all, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
  - {name: kafka-python-3-acks-all, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
  - {name: kafka-python-3-acks-1, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
  - {name: aiokafka-acks-1, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
  - {name: aiokafka-acks-all, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
producers:
  - {name: sarama-acks-1, topic: sarama-acks-1, client: sarama, rate: 21/s, record_size: 256 B, keys: {count: 10000, skew: 0}}
  - {name: sarama-acks-all, topic: sarama-acks-all, client: sarama, rate: 21/s, record_size: 256 B, config: {Producer.RequiredAcks: WaitForAll}}
  - {name: kafka-go-acks-0, topic: kafka-go-acks-0, client: kafka-go, rate: 21/s, record_size: 256 B, keys: {count: 10000, skew: 0}}
  - {name: kafka-go-acks-all, topic: kafka-go-acks-all, client: kafka-go, rate: 21/s, record_size: 256 B, config: {RequiredAcks: RequireAll}}
  - {name: kafkajs-acks-all, topic: kafkajs-acks-all, client: kafkajs, rate: 21/s, record_size: 256 B, keys: {count: 10000, skew: 0}}
  - {name: kafkajs-acks-1, topic: kafkajs-acks-1, client: kafkajs, rate: 21/s, record_size: 256 B, keys: {count: 10000, skew: 0}, config: {acks: 1}}
  - {name: kafka-python-2-acks-1, topic: kafka-python-2-acks-1, client: kafka-python, client_version: "2.3.3", rate: 21/s, record_size: 256 B, keys: {count: 10000, skew: 0}}
  - {name: kafka-python-2-acks-all, topic: kafka-python-2-acks-all, client: kafka-python, client_version: "2.3.3", rate: 21/s, record_size: 256 B, config: {acks: all}}
  - {name: kafka-python-3-acks-all, topic: kafka-python-3-acks-all, client: kafka-python, client_version: "3.0.13", rate: 21/s, record_size: 256 B, keys: {count: 10000, skew: 0}}
  - {name: kafka-python-3-acks-1, topic: kafka-python-3-acks-1, client: kafka-python, client_version: "3.0.13", rate: 21/s, record_size: 256 B, config: {acks: 1}}
  - {name: aiokafka-acks-1, topic: aiokafka-acks-1, client: aiokafka, rate: 21/s, record_size: 256 B, keys: {count: 10000, skew: 0}}
  - {name: aiokafka-acks-all, topic: aiokafka-acks-all, client: aiokafka, rate: 21/s, record_size: 256 B, config: {acks: all}}
consumers:
  - {group: sarama, topics: [sarama-acks-1, sarama-acks-all], client: sarama, members: 1, processing: {time: 2 ms}}
  - {group: kafka-go, topics: [kafka-go-acks-0, kafka-go-acks-all], client: kafka-go, members: 1, processing: {time: 2 ms}}
  - {group: kafkajs, topics: [kafkajs-acks-all, kafkajs-acks-1], client: kafkajs, members: 1, processing: {time: 2 ms}}
  - {group: kafka-python-2, topics: [kafka-python-2-acks-1, kafka-python-2-acks-all], client: kafka-python, client_version: "2.3.3", members: 1, processing: {time: 2 ms}}
  - {group: kafka-python-3, topics: [kafka-python-3-acks-all, kafka-python-3-acks-1], client: kafka-python, client_version: "3.0.13", members: 1, processing: {time: 2 ms}}
  - {group: aiokafka, topics: [aiokafka-acks-1, aiokafka-acks-all], client: aiokafka, members: 1, processing: {time: 2 ms}}
faults:
  - {at: 5 s, kind: broker_stop, target: leader of sarama-acks-1-0}
objectives:
  - records.lost.acked{producer=kafka-python-3-acks-all} == 0
  # Shorter than the 7 s after which a crashed broker is fenced at the earliest.
  - max(produce.stall{topic=aiokafka-acks-all}) < 7 s
