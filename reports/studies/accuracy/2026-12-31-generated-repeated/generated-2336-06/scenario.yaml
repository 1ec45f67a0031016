scenario: generated-2336-06
seed: 2336
duration: 34 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: sarama, instances: 2, rate: 200/s, record_size: 10 KiB, keys: {count: 1000}, config: {acks: 0, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: aiokafka, members: 3, delivery: at_least_once, startup: 4 s, processing: {time: 0.1 ms}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: rolling_restart, target: each, pause: 2 s, duration: 1 s}
  - {at: 11 s, kind: replace_broker, target: follower of events-0, duration: 18 s}
