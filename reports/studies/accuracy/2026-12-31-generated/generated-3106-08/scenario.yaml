scenario: generated-3106-08
seed: 3106
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1, cleanup.policy: compact, segment.bytes: 1048576}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 100/s, record_size: 200 B, keys: {count: 1000}, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], client: kafkajs, members: 3, delivery: at_least_once, startup: 4 s, processing: {time: 0.2 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: consumer_crash, target: member 1 of readers, duration: 18 s}
