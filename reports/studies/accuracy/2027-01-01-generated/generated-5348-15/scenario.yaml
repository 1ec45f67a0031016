scenario: generated-5348-15
seed: 5348
duration: 23 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: sarama, instances: 2, rate: 50/s, record_size: 200 B, keys: {count: 1000}, config: {linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: aiokafka, members: 3, protocol: eager, startup: 4 s, processing: {time: 6 ms}, config: {isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: slow_downstream, target: clients, factor: 12, duration: 12 s}
  - {at: 6 s, kind: config_change, config: {min.insync.replicas: 1}, topic: events, duration: 12 s}
