scenario: generated-5348-01
seed: 5348
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000, group.share.min.session.timeout.ms: 10000, group.share.session.timeout.ms: 10000, group.share.min.heartbeat.interval.ms: 2000, group.share.heartbeat.interval.ms: 2000, share.coordinator.state.topic.num.partitions: 3}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 100/s, record_size: 1 KiB, config: {acks: 1, linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, protocol: share, startup: 4 s, processing: {time: 0.2 ms}}
faults:
  - {at: 5 s, kind: consumer_stop, target: member 1 of readers, duration: 6 s}
  - {at: 11 s, kind: network_loss, target: controller 101, loss: 1.7 %, duration: 12 s}
