scenario: generated-20261230-40
seed: 20261230
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 200/s, record_size: 200 B, keys: {count: 1000}, transactions: {every: 500 ms}, config: {acks: all, linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: kafka-python, client_version: "3.0.13", members: 1, protocol: cooperative, delivery: at_most_once, startup: 4 s, processing: {time: 0.5 ms}, config: {isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_delay, target: clients, delay: 360 ms, duration: 18 s}
