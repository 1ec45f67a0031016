scenario: generated-3106-39
seed: 3106
duration: 40 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000, remote.log.storage.system.enable: true, remote.log.manager.task.interval.ms: 500, log.retention.check.interval.ms: 500}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2, unclean.leader.election.enable: true, remote.storage.enable: true, local.retention.ms: 1000, segment.bytes: 1048576}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 1, rate: 50/s, record_size: 1 KiB, keys: {count: 1000}, config: {acks: all, linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 2, startup: 4 s, processing: {time: 2 ms}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: object_store_outage, duration: 12 s}
  - {at: 11 s, kind: rolling_restart, target: each, duration: 1 s}
