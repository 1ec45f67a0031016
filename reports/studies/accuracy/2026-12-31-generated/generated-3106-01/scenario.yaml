scenario: generated-3106-01
seed: 3106
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 200/s, record_size: 1 KiB, keys: {count: 1000}, config: {enable.idempotence: false, request.timeout.ms: 3000}}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, protocol: eager, startup: 4 s, processing: {time: 0.1 ms}, config: {isolation.level: read_committed, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_loss, target: random, loss: 13 %, duration: 18 s}
