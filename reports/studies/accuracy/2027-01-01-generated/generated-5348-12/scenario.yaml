scenario: generated-5348-12
seed: 5348
duration: 23 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 2, rate: 50/s, record_size: 200 B, keys: {count: 1000}, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: kafkajs, members: 2, protocol: eager, commit: after_each_poll, startup: 4 s, processing: {time: 0.4 ms, distribution: exponential}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: broker_stop, target: leader of events-0, duration: 12 s}
  - {at: 6 s, kind: network_delay, target: clients, delay: 86 ms, duration: 12 s}
