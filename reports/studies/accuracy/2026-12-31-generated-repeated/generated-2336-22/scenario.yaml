scenario: generated-2336-22
seed: 2336
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000, group.share.min.session.timeout.ms: 6000, group.share.session.timeout.ms: 6000, group.share.min.heartbeat.interval.ms: 2000, group.share.heartbeat.interval.ms: 2000, share.coordinator.state.topic.num.partitions: 3}}
topics:
  - {name: events, partitions: 1, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 50/s, record_size: 10 KiB, keys: {count: 1000}, config: {acks: 1, linger.ms: 100, enable.idempotence: false, request.timeout.ms: 3000, delivery.timeout.ms: 8000}}
consumers:
  - {group: readers, topics: [events], client: java, members: 1, protocol: share, startup: 4 s, processing: {time: 6 ms, distribution: exponential}}
faults:
  - {at: 5 s, kind: network_loss, target: broker 3, loss: 4.5 %, duration: 12 s}
