# Lost and duplicated records. readCases in cases_test.go describes the comments.
---
# metric: records.lost.acked
# fix: producers.web-*.config.acks=all producers.logs.config.acks=all
# models: batch flow
scenario: paused
duration: 20 s
runs: 3
cluster: {brokers: 3, racks: 3, config: {offsets.topic.num.partitions: 1}}
topics:
  - {name: a, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: b, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: c, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: web-*, count: 2, topic: a, rate: 10/s, record_size: 1 KiB, keys: {count: 100}, config: {acks: 1}}
  - {name: logs, topic: b, rate: 10/s, record_size: 1 KiB, keys: {count: 100}, config: {acks: 1}}
  - {name: safe, topic: c, rate: 10/s, record_size: 1 KiB}
faults: [{at: 2 s, kind: broker_pause, target: broker 2, duration: 14 s}]
---
# metric: records.lost.buffer
# fix: topics.a.replication_factor=2
scenario: held
duration: 20 s
drain: 10 s
runs: 2
cluster: {brokers: 2, controllers: 1}
topics: [{name: a, partitions: 1, replication_factor: 1}]
producers: [{name: web, topic: a, rate: 20/s, record_size: 1 KiB, config: {buffer.memory: 250000, max.block.ms: 10}}]
faults: [{at: 2 s, kind: broker_crash, target: leader of a-0}]
---
# metric: records.lost.buffer
# fix: producers.shop.config.buffer.memory=
# long: true
scenario: buffer
duration: 60 s
runs: 4
cluster: {brokers: 3}
topics: [{name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 600/s, record_size: 1 KiB, config: {buffer.memory: 1000000, max.block.ms: 1000}}]
faults: [{at: 10 s, kind: machine_loss, target: leader of orders-0, duration: 40 s}]
---
# metric: records.lost.buffer
# fix: producers.p.config.send.buffer.bytes=1048576
# models: flow
scenario: remote-producer
duration: 20 min
runs: 2
clusters: {us: {brokers: 3}, eu: {brokers: 3}}
links: [{between: [us, eu], rtt: 500 ms}]
topics: [{name: t, cluster: eu, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, location: us, rate: 100/s, record_size: 4 KiB}]
---
# metric: records.lost.expired
# fix: producers.p.config.delivery.timeout.ms=
# models: batch flow
scenario: link-outage
duration: 20 min
runs: 2
clusters: {us: {brokers: 3}, eu: {brokers: 3}}
links: [{between: [us, eu], rtt: 500 ms}]
topics: [{name: t, cluster: eu, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, location: us, rate: 5/s, record_size: 1 KiB}]
faults: [{at: 1 min, kind: partition, between: [[cluster us], [cluster eu]], duration: 10 min}]
---
# metric: records.lost.expired
# fix: producers.orders.config.retries=
scenario: few-retries
duration: 30 s
drain: 30 s
warmup: 1 s
replications: 3
seed: 7
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container}
topics:
  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}
producers:
  - {name: orders, topic: events, rate: 200/s, arrivals: poisson, record_size: 200 B, client: java, config: {acks: all, retries: 3, request.timeout.ms: 3000}}
faults:
  - {at: 5 s, kind: broker_crash, target: broker 2, duration: 30 s}
  - {at: 5 s, kind: broker_crash, target: broker 3, duration: 30 s}
---
# metric: records.duplicated.consumed
# fix: faults.0.duration=
scenario: group-switch
duration: 45 s
drain: 10 s
warmup: 1 s
replications: 3
seed: 1
cluster: {brokers: 3}
topics:
  - {name: events, partitions: 1, replication_factor: 3}
producers:
  - {name: apps, topic: events, rate: 50/s, record_size: 200 B}
consumers:
  - {group: readers, topics: [events], members: 1, processing: {time: 1 ms}}
faults:
  - {at: 25 s, kind: group_switch, target: members of readers, offsets: translated, every: 10 s, duration: 1 s}
---
# metric: records.lost.skipped
# fix: producers.orders.config.acks=all
scenario: log-cut-below-offset
duration: 50 s
drain: 30 s
warmup: 1 s
replications: 3
seed: 7
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container}
topics:
  - {name: events, partitions: 1, replication_factor: 2, assignment: [[1, 2]], config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: orders, topic: events, rate: 200/s, arrivals: poisson, record_size: 200 B, client: java, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], members: 1, protocol: eager, processing: {time: 0 ms}, commit: after_each_poll, client: java, config: {auto.offset.reset: earliest}}
faults:
  - {at: 2 s, kind: broker_crash, target: broker 2, duration: 14 s}
  - {at: 14 s, kind: broker_crash, target: broker 1, duration: 20 s}
  - {at: 13 s, kind: consumer_crash, target: member 1 of readers, duration: 25 s}
---
# metric: records.lost.acked
# fix: topics.events.config.flush.messages=1
# alternative: topics.events.replication_factor=
scenario: machine-loss-one-copy
duration: 10 s
drain: 30 s
warmup: 1 s
replications: 3
seed: 7
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container, features: {eligible_leader_replicas: false}}
topics:
  - {name: events, partitions: 1, replication_factor: 1, config: {min.insync.replicas: 1}}
producers:
  - {name: orders, topic: events, rate: 200/s, arrivals: poisson, record_size: 200 B, client: java, config: {acks: all}}
faults:
  - {at: 6 s, kind: machine_loss, target: leader of events-0, duration: 5 s}
---
# metric: records.lost.expired
# fix: producers.orders.client_options.record_delivery_timeout=
scenario: network-cut-expired
duration: 30 s
drain: 30 s
warmup: 1 s
replications: 3
seed: 7
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: orders, topic: events, rate: 500/s, arrivals: poisson, record_size: 200 B, client: franz-go, config: {acks: 1, enable.idempotence: false}, client_options: {max_buffered_records: 1000, record_delivery_timeout: 5 s}}
faults:
  - {at: 5 s, kind: partition, between: [[leader of events-0], [clients]], duration: 16 s}
---
# metric: records.lost.buffer
# fix: producers.orders.config.max.block.ms=
scenario: no-metadata
duration: 10 s
drain: 30 s
warmup: 1 s
replications: 3
seed: 7
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container}
topics:
  - {name: events, partitions: 1, replication_factor: 3}
producers:
  - {name: orders, topic: events, rate: 2000/s, record_size: 100 B, client: java, config: {max.block.ms: 0}}
faults:
  - {at: 3 s, kind: producer_crash, target: orders, duration: 2 s}
---
# metric: records.duplicated.consumed
# fix: consumers.readers.config.max.poll.records=100
scenario: poll-after
duration: 20 s
drain: 60 s
replications: 3
seed: 7
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container}
topics:
  - {name: events, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: orders, topic: events, rate: {shape: steps, steps: [{at: 0 s, rate: 20/s}, {at: 10 s, rate: 2000/s}, {at: 11 s, rate: 0/s}]}, record_size: 1 KiB, client: java, config: {linger.ms: 500}}
consumers:
  - {group: readers, topics: [events], members: 2, processing: {time: 20 ms}, client: java, config: {max.poll.interval.ms: 5000, auto.offset.reset: earliest}}
---
# metric: records.lost.skipped
# fix: consumers.readers.processing.on_failure=dead_letter
scenario: record-skipped
duration: 10 s
drain: 5 s
replications: 3
seed: 7
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container}
topics:
  - {name: events, partitions: 1, replication_factor: 3}
producers:
  - {name: orders, topic: events, rate: 200/s, record_size: 200 B}
consumers:
  - {group: readers, topics: [events], members: 1, processing: {time: 0.1 ms, failures: {share: 1 %, lasts: forever}, on_failure: skip}}
---
# metric: records.duplicated.consumed
# fix: consumers.readers.config.max.poll.records=
scenario: redelivery-each-poll
duration: 12 s
drain: 30 s
warmup: 1 s
replications: 3
seed: 7
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container}
topics:
  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}
producers:
  - {name: orders, topic: events, rate: 200/s, arrivals: poisson, record_size: 200 B, client: java, config: {acks: 1, linger.ms: 500}}
consumers:
  - {group: readers, topics: [events], members: 1, protocol: eager, processing: {time: 4 ms}, commit: after_each_poll, client: java, config: {session.timeout.ms: 6000, auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: consumer_crash, target: member 1 of readers, duration: 2 s}
---
# metric: records.lost.skipped
# fix: consumers.readers.config.auto.offset.reset=earliest
scenario: reset-to-latest
duration: 10 s
drain: 30 s
warmup: 1 s
replications: 3
seed: 7
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container}
topics:
  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}
producers:
  - {name: orders, topic: events, rate: 200/s, arrivals: poisson, record_size: 200 B, client: java, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], members: 1, protocol: eager, processing: {time: 1 ms}, client: java, config: {auto.offset.reset: latest, session.timeout.ms: 6000, auto.commit.interval.ms: 60000}}
faults:
  - {at: 2 s, kind: consumer_crash, target: member 1 of readers, duration: 3 s}
---
# metric: records.duplicated.produced
# fix: producers.orders.config.enable.idempotence=true producers.orders.config.acks=all
scenario: sent-again-acks-1
duration: 20 s
drain: 30 s
warmup: 1 s
replications: 3
seed: 7
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container}
topics:
  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}
producers:
  - {name: orders, topic: events, rate: 200/s, arrivals: poisson, record_size: 200 B, client: java, config: {acks: 1, request.timeout.ms: 2000, delivery.timeout.ms: 30000}}
faults:
  - {at: 5 s, kind: broker_pause, target: broker 1, duration: 4 s}
---
# metric: records.lost.retention
# Four consumers are fully busy, so their lag stays near the retention.
# fix: consumers.readers.processing.threads=
# alternative: consumers.readers.members=
scenario: too-few-members
duration: 45 s
drain: 30 s
warmup: 1 s
replications: 3
seed: 7
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container, config: {log.retention.check.interval.ms: 5000}}
topics:
  - {name: events, partitions: 4, replication_factor: 3, config: {min.insync.replicas: 2, retention.ms: 10000, segment.ms: 2000}}
producers:
  - {name: orders, topic: events, rate: 400/s, arrivals: poisson, record_size: 200 B, client: java, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], members: 1, protocol: eager, processing: {time: 10 ms}, client: java, config: {auto.offset.reset: earliest}}
---
# metric: records.lost.expired
# fix: producers.orders.config.max.request.size=
scenario: too-large
duration: 5 s
drain: 30 s
warmup: 1 s
replications: 3
seed: 7
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container}
topics:
  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}
producers:
  - {name: orders, topic: events, rate: 100/s, arrivals: poisson, record_size: {mean: 1 KiB, p99: 4 KiB}, client: java, config: {acks: 1, max.request.size: 2000, batch.size: 1000}}
---
# metric: records.lost.acked
# fix: producers.orders.config.acks=all topics.events.replication_factor=3 topics.events.config.min.insync.replicas=2
scenario: two-replicas
duration: 6 s
drain: 30 s
warmup: 1 s
replications: 3
seed: 7
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container}
topics:
  - {name: events, partitions: 1, replication_factor: 2, config: {min.insync.replicas: 1}}
producers:
  - {name: orders, topic: events, rate: 2000/s, arrivals: poisson, record_size: 200 B, client: java, config: {acks: 1, linger.ms: 0}}
faults:
  - {at: 5 s, kind: broker_crash, target: leader of events-0, duration: 12 s}
---
# metric: records.lost.skipped
# fix: consumers.readers.commit=after_processing
scenario: commit-before
duration: 20 s
drain: 30 s
warmup: 1 s
replications: 3
seed: 7
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container}
topics:
  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}
producers:
  - {name: orders, topic: events, rate: 500/s, arrivals: poisson, record_size: 200 B, client: java, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], members: 1, protocol: eager, processing: {time: 1.5 ms}, commit: before_processing, client: java, config: {session.timeout.ms: 10000, auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: consumer_crash, target: member 1 of readers, duration: 3 s}
---
# metric: records.lost.expired
# fix: producers.orders.config.max.in.flight.requests.per.connection=1
scenario: overtaken
duration: 30 s
drain: 60 s
warmup: 1 s
replications: 3
seed: 7
cluster: {kafka: "4.3", brokers: 4, controllers: 1, hardware: container}
topics:
  - {name: events, partitions: 8, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: orders, topic: events, instances: 3, rate: 20/s, arrivals: poisson, record_size: 200 B, client: java, config: {acks: all, batch.size: 500, request.timeout.ms: 15000, delivery.timeout.ms: 40000}}
faults:
  - {at: 1100 ms, kind: machine_loss, target: broker 1, duration: 20 s}
  - {at: 1100 ms, kind: machine_loss, target: broker 4, duration: 20 s}
---
# metric: records.lost.expired
# fix: topics.t.config.max.message.bytes=
scenario: too-large-franz-go
duration: 5 s
drain: 5 s
replications: 3
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container}
topics:
  - {name: t, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 2, max.message.bytes: 2000}}
producers:
  - {name: app, topic: t, rate: 100/s, record_size: 1000 B, client: franz-go}
---
# metric: records.lost.expired
# fix: producers.job.transactions.every=
scenario: transaction-timeout
duration: 30 s
drain: 30 s
warmup: 1 s
replications: 3
seed: 7
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container}
topics:
  - {name: events, partitions: 1, replication_factor: 3}
producers:
  - {name: job, topic: events, rate: 20/s, record_size: 200 B, transactions: {every: 20 s}, config: {transaction.timeout.ms: 5000}}
consumers:
  - {group: ledger, topics: [events], members: 1, processing: {time: 1 ms}, config: {isolation.level: read_committed}}
---
# metric: records.lost.client_crash
# fix: producers.relay.source=outbox
# models: batch flow
scenario: relay-down
duration: 10 s
runs: 3
cluster: {brokers: 3, racks: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: relay, topic: t, rate: 50/s, record_size: 100 B}]
faults: [{at: 2 s, kind: producer_crash, target: relay, duration: 5 s}]
---
# metric: records.lost.buffer
# fix: producers.p.config.send.buffer.bytes=1048576
# models: batch
# long: it simulates 20 min in the batch model
scenario: remote-producer-with-objective
duration: 20 min
runs: 2
clusters: {us: {brokers: 3}, eu: {brokers: 3}}
links: [{between: [us, eu], rtt: 500 ms}]
topics: [{name: t, cluster: eu, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, location: us, rate: 100/s, record_size: 4 KiB}]
objectives: [records.lost.buffer == 0]
