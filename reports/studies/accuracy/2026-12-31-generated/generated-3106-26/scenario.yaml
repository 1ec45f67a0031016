scenario: generated-3106-26
seed: 3106
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000, group.share.min.session.timeout.ms: 6000, group.share.session.timeout.ms: 6000, group.share.min.heartbeat.interval.ms: 2000, group.share.heartbeat.interval.ms: 2000, share.coordinator.state.topic.num.partitions: 3}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: librdkafka, instances: 2, rate: 200/s, record_size: 200 B, config: {request.timeout.ms: 3000}}
consumers:
  - {group: readers, topics: [events], client: java, members: 3, protocol: share, startup: 4 s, processing: {time: 1.5 ms, distribution: exponential}}
faults:
  - {at: 5 s, kind: consumer_stop, target: members of readers, duration: 12 s}
