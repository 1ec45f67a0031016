scenario: generated-20261230-24
seed: 20261230
duration: 40 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: librdkafka, instances: 2, rate: 50/s, record_size: 200 B, config: {acks: 0, linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 3, startup: 4 s, processing: {time: 2 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: disk_loss, target: leader of events-0, duration: 6 s}
  - {at: 11 s, kind: rolling_restart, target: each, duration: 1 s}
