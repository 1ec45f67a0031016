scenario: generated-20261230-31
seed: 20261230
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 200/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: 1, linger.ms: 100, request.timeout.ms: 3000}}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, protocol: eager, commit: after_each_poll, startup: 4 s, processing: {time: 0.5 ms, distribution: exponential}, config: {auto.offset.reset: earliest, isolation.level: read_committed, session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_loss, target: clients, loss: 26 %, duration: 12 s}
