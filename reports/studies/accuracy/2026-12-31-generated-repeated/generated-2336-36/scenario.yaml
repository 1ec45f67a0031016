scenario: generated-2336-36
seed: 2336
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 1, replication_factor: 1, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: kafka-go, instances: 1, rate: 200/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: kafka-go, members: 2, protocol: eager, startup: 4 s, processing: {time: 1.5 ms}, config: {isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_delay, between: [[broker 3], [active controller]], delay: 400 ms, duration: 18 s}
  - {at: 6 s, kind: network_delay, between: [[broker 1, clients], [broker 2, broker 3, active controller]], delay: 21 ms, duration: 3 s}
