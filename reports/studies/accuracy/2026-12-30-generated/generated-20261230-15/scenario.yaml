scenario: generated-20261230-15
seed: 20261230
duration: 13 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 3, replication_factor: 1, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: kafka-go, instances: 2, rate: 50/s, record_size: 1 KiB, config: {acks: 0, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: java, members: 1, delivery: at_most_once, startup: 4 s, processing: {time: 2 ms, distribution: exponential}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: reassign, to: [3]}
