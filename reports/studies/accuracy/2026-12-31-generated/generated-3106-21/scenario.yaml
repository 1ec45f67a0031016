scenario: generated-3106-21
seed: 3106
duration: 13 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 100/s, record_size: 200 B, keys: {count: 1000}, config: {acks: 1, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: aiokafka, members: 2, delivery: at_least_once, startup: 4 s, processing: {time: 3 ms}, config: {isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: reassign, to: [2, 3, 4], throttle: 500 KB/s}
