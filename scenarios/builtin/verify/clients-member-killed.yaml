# One consumer of each client library is killed, and its records are repeated or skipped.
#
# Fault: SIGKILL of consumer 1 of 2 in each group, which does not return.
# Kafka: its partition moves after the session timeout of 6 s.
# Expected: the records since the last commit are processed twice. ReadMessage in kafka-go and the
# background commit of aiokafka can also skip records.
# The group kafka-go calls ReadMessage, and kafka-go-fetch calls FetchMessage and CommitMessages.
scenario: clients-member-killed
description: One consumer of each client library is killed, and its records are repeated or skipped.
duration: 20 s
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
  - {name: kafkajs, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1]], config: {min.insync.replicas: 2}}
  - {name: kafka-python-2, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1]], config: {min.insync.replicas: 2}}
  - {name: kafka-python-3, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1]], config: {min.insync.replicas: 2}}
  - {name: aiokafka, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1]], config: {min.insync.replicas: 2}}
producers:
  - {name: sarama, topic: sarama, client: sarama, rate: 20/s, record_size: 256 B, keys: {count: 10000, skew: 0}}
  - {name: kafka-go, topic: kafka-go, client: kafka-go, rate: 20/s, record_size: 256 B, keys: {count: 10000, skew: 0}}
  - {name: kafka-go-fetch, topic: kafka-go-fetch, client: kafka-go, rate: 20/s, record_size: 256 B, keys: {count: 10000, skew: 0}}
  - {name: kafkajs, topic: kafkajs, client: kafkajs, rate: 20/s, record_size: 256 B, keys: {count: 10000, skew: 0}, config: {acks: 1}}
  - {name: kafka-python-2, topic: kafka-python-2, client: kafka-python, client_version: "2.3.3", rate: 20/s, record_size: 256 B, keys: {count: 10000, skew: 0}}
  - {name: kafka-python-3, topic: kafka-python-3, client: kafka-python, client_version: "3.0.13", rate: 20/s, record_size: 256 B, keys: {count: 10000, skew: 0}, config: {acks: 1}}
  - {name: aiokafka, topic: aiokafka, client: aiokafka, rate: 20/s, record_size: 256 B, keys: {count: 10000, skew: 0}}
consumers:
  - {group: sarama, topics: [sarama], client: sarama, members: 2, processing: {time: 20 ms, distribution: fixed}, config: {Consumer.Group.Session.Timeout: 6s, Consumer.Group.Heartbeat.Interval: 1s}}
  - {group: kafka-go, topics: [kafka-go], client: kafka-go, members: 2, processing: {time: 20 ms, distribution: fixed}, config: {SessionTimeout: 6s, HeartbeatInterval: 1s}}
  - {group: kafka-go-fetch, topics: [kafka-go-fetch], client: kafka-go, members: 2, processing: {time: 20 ms, distribution: fixed}, commit: after_each_poll, config: {SessionTimeout: 6s, HeartbeatInterval: 1s}}
  - {group: kafkajs, topics: [kafkajs], client: kafkajs, members: 2, processing: {time: 20 ms, distribution: fixed}, config: {sessionTimeout: 6000, heartbeatInterval: 1000}}
  - {group: kafka-python-2, topics: [kafka-python-2], client: kafka-python, client_version: "2.3.3", members: 2, processing: {time: 20 ms, distribution: fixed}, config: {session_timeout_ms: 6000, heartbeat_interval_ms: 1000}}
  - {group: kafka-python-3, topics: [kafka-python-3], client: kafka-python, client_version: "3.0.13", members: 2, processing: {time: 20 ms, distribution: fixed}, config: {session_timeout_ms: 6000, heartbeat_interval_ms: 1000}}
  - {group: aiokafka, topics: [aiokafka], client: aiokafka, members: 2, processing: {time: 20 ms, distribution: fixed}, config: {session_timeout_ms: 6000, heartbeat_interval_ms: 1000}}
faults:
  - {at: 6 s, kind: consumer_crash, target: member 1 of sarama}
  - {at: 6 s, kind: consumer_crash, target: member 1 of kafka-go}
  - {at: 6 s, kind: consumer_crash, target: member 1 of kafka-go-fetch}
  - {at: 6 s, kind: consumer_crash, target: member 1 of kafkajs}
  - {at: 6 s, kind: consumer_crash, target: member 1 of kafka-python-2}
  - {at: 6 s, kind: consumer_crash, target: member 1 of kafka-python-3}
  - {at: 6 s, kind: consumer_crash, target: member 1 of aiokafka}
objectives:
  # ReadMessage commits one record at a time.
  - max(records.lost.skipped{topic=kafka-go}) <= 1
  - records.lost.skipped{topic=kafka-go-fetch} == 0
  # 5 s at 10/s, plus five standard deviations.
  - max(records.duplicated.consumed{group=kafka-python-3}) < 86
