scenario: generated-2336-20
seed: 2336
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: kafka-go, instances: 2, rate: 100/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: 0, enable.idempotence: false}}
consumers:
  - {group: readers, topics: [events], client: kafka-python, client_version: "2.3.3", members: 2, commit: after_each_poll, startup: 4 s, processing: {time: 3 ms, distribution: exponential}, config: {auto.offset.reset: earliest, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: disk_loss, target: random, duration: 18 s}
