# The client libraries that have their own setting names. readCases in cases_test.go describes the comments.
---
# metric: records.lost.expired
# fix: producers.web.config.Producer.Retry.Max=
scenario: sarama-retries
duration: 15 s
runs: 2
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics: [{name: a, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: web, topic: a, client: sarama, rate: 10/s, record_size: 200 B, keys: {count: 100}}]
faults: [{at: 2 s, kind: broker_crash, target: leader of a-0}]
---
# metric: records.duplicated.produced
# fix: producers.web.config.Producer.Idempotent=true producers.web.config.Net.MaxOpenRequests=1
scenario: sarama-duplicates
duration: 20 s
runs: 2
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics: [{name: a, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers:
  - {name: web, topic: a, client: sarama, rate: 10/s, record_size: 200 B, config: {Producer.RequiredAcks: WaitForAll, Producer.Timeout: 3s, Producer.Retry.Max: 200}}
faults: [{at: 2 s, kind: broker_crash, target: leader of a-0}]
---
# metric: records.lost.unconfirmed
# fix: producers.web.config.RequiredAcks=RequireAll
scenario: kafka-go-acks
duration: 10 s
runs: 2
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics: [{name: a, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: web, topic: a, client: kafka-go, rate: 10/s, record_size: 200 B}]
faults: [{at: 2 s, kind: broker_stop, target: leader of a-0}]
---
# metric: records.duplicated.produced
# fix: producers.web.config.WriteTimeout=
scenario: kafka-go-duplicates
duration: 20 s
runs: 2
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics: [{name: a, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: web, topic: a, client: kafka-go, rate: 10/s, record_size: 200 B, config: {RequiredAcks: RequireAll, MaxAttempts: 50}}]
faults: [{at: 2 s, kind: broker_crash, target: leader of a-0}]
---
# metric: produce.latency
# fix: producers.web.config.BatchTimeout=
scenario: kafka-go-latency
duration: 10 s
runs: 2
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics: [{name: a, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: web, topic: a, client: kafka-go, rate: 20/s, record_size: 200 B, config: {RequiredAcks: RequireAll}}]
objectives: [p99(produce.latency) < 200 ms]
---
# metric: produce.stall
# fix: producers.web.config.Transport.MetadataTTL=
scenario: kafka-go-timer
duration: 30 s
runs: 2
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics: [{name: a, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers:
  - {name: web, topic: a, client: kafka-go, rate: 20/s, record_size: 200 B, config: {RequiredAcks: RequireAll, BatchTimeout: 10ms, MaxAttempts: 100, Transport.MetadataTTL: 30s}}
faults: [{at: 2 s, kind: broker_stop, target: leader of a-0}]
objectives: [max(produce.stall) < 3 s]
---
# metric: records.lost.skipped
# fix: consumers.g.commit=after_each_poll
scenario: kafka-go-skips
duration: 10 s
runs: 2
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics: [{name: a, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: web, topic: a, rate: 20/s, record_size: 200 B, keys: {count: 100}}]
consumers: [{group: g, topics: [a], client: kafka-go, members: 2, processing: 150 ms, config: {SessionTimeout: 6s}}]
faults: [{at: 5 s, kind: consumer_crash, target: member 1 of g}]
---
# metric: records.lost.skipped
# fix: consumers.g.commit=after_each_poll
scenario: aiokafka-skips
duration: 12 s
runs: 2
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics: [{name: a, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: web, topic: a, rate: 20/s, record_size: 200 B, keys: {count: 100}}]
consumers: [{group: g, topics: [a], client: aiokafka, members: 2, processing: 200 ms, config: {auto_commit_interval_ms: 200}}]
faults: [{at: 8 s, kind: consumer_crash, target: member 1 of g}]
---
# metric: lag.time
# fix: consumers.g.config.CommitInterval=1s consumers.g.commit=after_each_poll
scenario: kafka-go-commits
duration: 10 s
runs: 2
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics: [{name: a, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: web, topic: a, rate: 1500/s, record_size: 200 B}]
consumers: [{group: g, topics: [a], client: kafka-go, members: 1, processing: 0.05 ms}]
objectives: [max(lag.time) < 1 s]
---
# metric: records.duplicated.consumed
# fix: consumers.g.config.sessionTimeout=
scenario: kafkajs-slow-record
duration: 30 s
runs: 2
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics: [{name: a, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: web, topic: a, rate: 0.5/s, record_size: 200 B, keys: {count: 100}}]
consumers: [{group: g, topics: [a], client: kafkajs, members: 1, processing: 8 s, config: {sessionTimeout: 6000, fromBeginning: true}}]
---
# metric: records.lost.expired
# fix: producers.web.config.retries=
scenario: kafka-python-no-retries
duration: 15 s
runs: 2
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics: [{name: a, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: web, topic: a, client: kafka-python, client_version: 2.0.2, rate: 50/s, record_size: 200 B, config: {acks: all}}]
faults: [{at: 2 s, kind: broker_stop, target: leader of a-0}]
---
# metric: records.lost.expired
# fix: producers.web.config.retry.retries=
scenario: kafkajs-retries
duration: 15 s
runs: 2
cluster: {brokers: 3, controllers: 1, config: {offsets.topic.num.partitions: 1}}
topics: [{name: a, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: web, topic: a, client: kafkajs, rate: 10/s, record_size: 200 B, keys: {count: 100}, config: {acks: 1, retry: {retries: 3}}}]
faults: [{at: 2 s, kind: broker_crash, target: leader of a-0}]
