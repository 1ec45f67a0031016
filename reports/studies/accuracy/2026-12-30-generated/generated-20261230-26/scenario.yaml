scenario: generated-20261230-26
seed: 20261230
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2, cleanup.policy: compact, segment.bytes: 1048576}}
producers:
  - {name: app, topic: events, client: kafka-python, client_version: "2.0.2", instances: 1, rate: 50/s, record_size: 200 B, keys: {count: 1000}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 2, protocol: eager, startup: 4 s, processing: {time: 0.4 ms}, config: {isolation.level: read_committed, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_delay, target: follower of events-0, delay: 19 ms, jitter: 5 ms, duration: 18 s}
