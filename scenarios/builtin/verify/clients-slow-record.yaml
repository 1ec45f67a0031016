# One record takes longer than the session timeout, and only KafkaJS can lose its partitions.
#
# Fault: the first record that consumer 1 of 2 in each group starts after 6 s takes 10 s (20 ms x
# 500).
# Kafka: a member is removed after 6 s without a heartbeat. KafkaJS sends heartbeats only between
# records and after an empty fetch, and the other libraries send them in the background.
# Expected: the group kafkajs, whose members read from all three brokers, rebalances and repeats the
# slow record. A member of kafkajs-one-broker gets an empty fetch from the other brokers every 5 s,
# so it keeps its partition, as the other groups do.
# The group kafka-go calls ReadMessage, and kafka-go-fetch calls FetchMessage and CommitMessages.
scenario: clients-slow-record
description: One record takes longer than the session timeout, and only KafkaJS can lose its partitions.
duration: 26 s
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
  - {name: sarama, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1]], config: {min.insync.replicas: 2}}
  - {name: kafka-go, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1]], config: {min.insync.replicas: 2}}
  - {name: kafka-go-fetch, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1]], config: {min.insync.replicas: 2}}
  - {name: kafkajs, partitions: 6, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1]], config: {min.insync.replicas: 2}}
  - {name: kafkajs-one-broker, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1]], config: {min.insync.replicas: 2}}
  - {name: kafka-python-2, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1]], config: {min.insync.replicas: 2}}
  - {name: kafka-python-3, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1]], config: {min.insync.replicas: 2}}
  - {name: aiokafka, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1]], config: {min.insync.replicas: 2}}
producers:
  - {name: sarama, topic: sarama, client: sarama, rate: 20/s, record_size: 256 B, keys: {count: 10000, skew: 0}}
  - {name: kafka-go, topic: kafka-go, client: kafka-go, rate: 20/s, record_size: 256 B, keys: {count: 10000, skew: 0}}
  - {name: kafka-go-fetch, topic: kafka-go-fetch, client: kafka-go, rate: 20/s, record_size: 256 B, keys: {count: 10000, skew: 0}}
  - {name: kafkajs, topic: kafkajs, client: kafkajs, rate: 20/s, record_size: 256 B, keys: {count: 10000, skew: 0}, config: {acks: 1}}
  - {name: kafkajs-one-broker, topic: kafkajs-one-broker, client: kafkajs, rate: 20/s, record_size: 256 B, keys: {count: 10000, skew: 0}, config: {acks: 1}}
  - {name: kafka-python-2, topic: kafka-python-2, client: kafka-python, client_version: "2.3.3", rate: 20/s, record_size: 256 B, keys: {count: 10000, skew: 0}}
  - {name: kafka-python-3, topic: kafka-python-3, client: kafka-python, client_version: "3.0.13", rate: 20/s, record_size: 256 B, keys: {count: 10000, skew: 0}, config: {acks: 1}}
  - {name: aiokafka, topic: aiokafka, client: aiokafka, rate: 20/s, record_size: 256 B, keys: {count: 10000, skew: 0}}
consumers:
  - {group: sarama, topics: [sarama], client: sarama, members: 2, processing: {time: 20 ms, distribution: fixed}, config: {Consumer.Group.Session.Timeout: 6s, Consumer.Group.Heartbeat.Interval: 1s}}
  - {group: kafka-go, topics: [kafka-go], client: kafka-go, members: 2, processing: {time: 20 ms, distribution: fixed}, config: {SessionTimeout: 6s, HeartbeatInterval: 1s}}
  - {group: kafka-go-fetch, topics: [kafka-go-fetch], client: kafka-go, members: 2, processing: {time: 20 ms, distribution: fixed}, commit: after_each_poll, config: {SessionTimeout: 6s, HeartbeatInterval: 1s}}
  - {group: kafkajs, topics: [kafkajs], client: kafkajs, members: 2, processing: {time: 20 ms, distribution: fixed}, config: {sessionTimeout: 6000, heartbeatInterval: 1000}}
  - {group: kafkajs-one-broker, topics: [kafkajs-one-broker], client: kafkajs, members: 2, processing: {time: 20 ms, distribution: fixed}, config: {sessionTimeout: 6000, heartbeatInterval: 1000}}
  - {group: kafka-python-2, topics: [kafka-python-2], client: kafka-python, client_version: "2.3.3", members: 2, processing: {time: 20 ms, distribution: fixed}, config: {session_timeout_ms: 6000, heartbeat_interval_ms: 1000}}
  - {group: kafka-python-3, topics: [kafka-python-3], client: kafka-python, client_version: "3.0.13", members: 2, processing: {time: 20 ms, distribution: fixed}, config: {session_timeout_ms: 6000, heartbeat_interval_ms: 1000}}
  - {group: aiokafka, topics: [aiokafka], client: aiokafka, members: 2, processing: {time: 20 ms, distribution: fixed}, config: {session_timeout_ms: 6000, heartbeat_interval_ms: 1000}}
faults:
  - {at: 6 s, kind: slow_downstream, target: member 1 of sarama, factor: 500, duration: 2 s}
  - {at: 6 s, kind: slow_downstream, target: member 1 of kafka-go, factor: 500, duration: 2 s}
  - {at: 6 s, kind: slow_downstream, target: member 1 of kafka-go-fetch, factor: 500, duration: 2 s}
  - {at: 6 s, kind: slow_downstream, target: member 1 of kafkajs, factor: 500, duration: 2 s}
  - {at: 6 s, kind: slow_downstream, target: member 1 of kafkajs-one-broker, factor: 500, duration: 2 s}
  - {at: 6 s, kind: slow_downstream, target: member 1 of kafka-python-2, factor: 500, duration: 2 s}
  - {at: 6 s, kind: slow_downstream, target: member 1 of kafka-python-3, factor: 500, duration: 2 s}
  - {at: 6 s, kind: slow_downstream, target: member 1 of aiokafka, factor: 500, duration: 2 s}
objectives:
  - min(rebalances{group=kafkajs}) >= 1
  - rebalances{group=sarama} == 0
  # The slow record is at least 10 s old when it is finished. Lag is sampled every 50 ms.
  - max(lag.time{group=sarama}) > 9.9 s
