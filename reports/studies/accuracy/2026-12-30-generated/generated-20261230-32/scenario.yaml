scenario: generated-20261230-32
seed: 20261230
duration: 19 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000, group.consumer.min.session.timeout.ms: 10000, group.consumer.session.timeout.ms: 10000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000, remote.log.storage.system.enable: true, remote.log.manager.task.interval.ms: 500, log.retention.check.interval.ms: 500}}
topics:
  - {name: events, partitions: 6, replication_factor: 1, config: {min.insync.replicas: 1, remote.storage.enable: true, local.retention.ms: 1000, segment.bytes: 1048576}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 200/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: 1, linger.ms: 100, compression.type: gzip, request.timeout.ms: 3000, delivery.timeout.ms: 8000}}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, protocol: consumer, commit: before_processing, startup: 4 s, processing: {time: 1.5 ms}, config: {auto.offset.reset: earliest, isolation.level: read_committed}}
faults:
  - {at: 5 s, kind: network_loss, target: clients, loss: 2.4 %, duration: 6 s}
  - {at: 8 s, kind: object_store_outage, duration: 6 s}
