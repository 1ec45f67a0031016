scenario: generated-20261230-14
seed: 20261230
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, remote.log.storage.system.enable: true, remote.log.manager.task.interval.ms: 500, log.retention.check.interval.ms: 500}}
topics:
  - {name: events, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 1, unclean.leader.election.enable: true, remote.storage.enable: true, local.retention.ms: 1000, segment.bytes: 1048576}}
producers:
  - {name: app, topic: events, client: librdkafka, instances: 2, rate: 50/s, record_size: 1 KiB, config: {acks: 0, linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: kafka-python, client_version: "3.0.13", members: 3, protocol: cooperative, delivery: at_least_once, startup: 4 s, processing: {time: 6 ms, distribution: exponential}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: object_store_outage, duration: 12 s}
