scenario: generated-2336-39
seed: 2336
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000, remote.log.storage.system.enable: true, remote.log.manager.task.interval.ms: 500, log.retention.check.interval.ms: 500}}
topics:
  - {name: events, partitions: 1, replication_factor: 2, config: {min.insync.replicas: 2, remote.storage.enable: true, local.retention.ms: 1000, segment.bytes: 1048576}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 1, rate: 50/s, record_size: 200 B, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 1, delivery: at_least_once, startup: 4 s, processing: {time: 2 ms}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: object_store_outage, duration: 12 s}
