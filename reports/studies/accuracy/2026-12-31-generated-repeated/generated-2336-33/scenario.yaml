scenario: generated-2336-33
seed: 2336
duration: 31 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000, group.share.min.session.timeout.ms: 10000, group.share.session.timeout.ms: 10000, group.share.min.heartbeat.interval.ms: 2000, group.share.heartbeat.interval.ms: 2000, share.coordinator.state.topic.num.partitions: 3}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 1, rate: 50/s, record_size: 10 KiB, keys: {count: 1000}, config: {linger.ms: 100, request.timeout.ms: 3000}}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, protocol: share, startup: 4 s, processing: {time: 2 ms}}
faults:
  - {at: 5 s, kind: remove_broker, target: broker 1}
  - {at: 8 s, kind: consumer_stop, target: members of readers, duration: 18 s}
