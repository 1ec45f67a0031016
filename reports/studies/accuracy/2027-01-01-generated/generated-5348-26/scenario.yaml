scenario: generated-5348-26
seed: 5348
duration: 13 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: kafkajs, instances: 2, rate: 50/s, record_size: 200 B, keys: {count: 1000}, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, protocol: cooperative, startup: 4 s, processing: {time: 0.4 ms}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: remove_broker, target: broker 2}
