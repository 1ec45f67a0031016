scenario: generated-3106-40
seed: 3106
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 1, replication_factor: 1, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 1, rate: 200/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: 1, linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: kafkajs, members: 1, protocol: eager, startup: 4 s, processing: {time: 1.5 ms, distribution: exponential}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: consumer_stop, target: member 1 of readers, duration: 12 s}
