scenario: generated-20261230-36
seed: 20261230
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 200/s, record_size: 1 KiB, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: aiokafka, members: 2, protocol: eager, commit: after_each_poll, startup: 4 s, processing: {time: 1.5 ms, distribution: exponential}, config: {isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_loss, target: random, loss: 3.4 %, duration: 12 s}
