scenario: generated-2336-01
seed: 2336
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 1, replication_factor: 1, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 100/s, record_size: 10 KiB, keys: {count: 1000}, config: {acks: 0}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 1, protocol: eager, delivery: at_least_once, startup: 4 s, processing: {time: 1 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: remove_broker, target: broker 3}
  - {at: 11 s, kind: broker_crash, target: random, duration: 12 s}
