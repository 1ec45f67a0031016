scenario: generated-20261230-09
seed: 20261230
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: librdkafka, instances: 2, rate: 50/s, record_size: 1 KiB, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: kafka-go, members: 2, protocol: eager, startup: 4 s, processing: {time: 2 ms}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: config_change, config: {min.insync.replicas: 1}, topic: events, duration: 12 s}
