scenario: generated-2336-29
seed: 2336
duration: 13 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000, group.share.min.session.timeout.ms: 6000, group.share.session.timeout.ms: 6000, group.share.min.heartbeat.interval.ms: 2000, group.share.heartbeat.interval.ms: 2000, share.coordinator.state.topic.num.partitions: 3}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 1, rate: 50/s, record_size: 1 KiB, config: {acks: all, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: java, members: 3, protocol: share, startup: 4 s, processing: {time: 2 ms, distribution: exponential}}
faults:
  - {at: 5 s, kind: broker_stop, target: each, duration: 3 s}
