scenario: generated-5348-36
seed: 5348
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: kafkajs, instances: 2, rate: 200/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 3, protocol: cooperative, startup: 4 s, processing: {time: 1.5 ms}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: replace_broker, target: random, duration: 18 s}
