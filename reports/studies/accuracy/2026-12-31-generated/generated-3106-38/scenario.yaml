scenario: generated-3106-38
seed: 3106
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: sarama, instances: 2, rate: 200/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: 1, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: kafkajs, members: 2, protocol: eager, startup: 4 s, processing: {time: 1.5 ms}, config: {isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: disk_loss, target: leader of events-0, duration: 18 s}
