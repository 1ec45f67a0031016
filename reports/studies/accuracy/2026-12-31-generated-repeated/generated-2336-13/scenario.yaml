scenario: generated-2336-13
seed: 2336
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 50/s, record_size: 200 B, keys: {count: 1000}, config: {acks: all, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: kafka-python, client_version: "3.0.13", members: 1, protocol: eager, commit: after_each_poll, startup: 4 s, processing: {time: 0.4 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: consumer_pause, target: members of readers}
