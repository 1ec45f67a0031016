scenario: generated-3106-15
seed: 3106
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000, group.share.min.session.timeout.ms: 6000, group.share.session.timeout.ms: 6000, group.share.min.heartbeat.interval.ms: 2000, group.share.heartbeat.interval.ms: 2000, share.coordinator.state.topic.num.partitions: 3}}
topics:
  - {name: events, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 2, rate: 50/s, record_size: 200 B, keys: {count: 1000}, config: {acks: all, linger.ms: 20, compression.type: gzip}}
consumers:
  - {group: readers, topics: [events], client: java, members: 3, protocol: share, startup: 4 s, processing: {time: 0.4 ms}}
faults:
  - {at: 5 s, kind: replace_broker, target: random, duration: 6 s}
  - {at: 11 s, kind: network_delay, target: follower of events-0, delay: 85 ms, duration: 12 s}
