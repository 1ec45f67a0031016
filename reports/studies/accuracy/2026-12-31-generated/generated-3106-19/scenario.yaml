scenario: generated-3106-19
seed: 3106
duration: 31 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: kafka-go, instances: 1, rate: 50/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: kafka-python, client_version: "3.0.13", members: 1, protocol: cooperative, delivery: at_most_once, startup: 4 s, processing: {time: 6 ms}, config: {isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: consumer_crash, target: member 1 of readers}
  - {at: 8 s, kind: consumer_pause, target: member 1 of readers, duration: 18 s}
