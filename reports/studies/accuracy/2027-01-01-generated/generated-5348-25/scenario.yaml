scenario: generated-5348-25
seed: 5348
duration: 34 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: kafka-python, client_version: "3.0.13", instances: 2, rate: 100/s, record_size: 1 KiB, sessions: {length: 5 s, every: 1 s}}
consumers:
  - {group: readers, topics: [events], client: java, members: 1, protocol: cooperative, framework: streams, windows: {size: 5 s, grace: 2 s}, startup: 4 s, processing: {time: 0.2 ms}, config: {auto.offset.reset: earliest, isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000, auto.commit.interval.ms: 1000}}
faults:
  - {at: 5 s, kind: rolling_restart, target: member 1 of readers, duration: 1 s}
