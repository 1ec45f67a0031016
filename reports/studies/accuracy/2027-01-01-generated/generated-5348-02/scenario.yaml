scenario: generated-5348-02
seed: 5348
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: kafka-go, instances: 2, rate: 200/s, record_size: 1 KiB, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 1, protocol: eager, delivery: at_least_once, startup: 4 s, processing: {time: 0.5 ms}, config: {isolation.level: read_committed, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: config_change, config: {unclean.leader.election.enable: true}, topic: events, duration: 6 s}
