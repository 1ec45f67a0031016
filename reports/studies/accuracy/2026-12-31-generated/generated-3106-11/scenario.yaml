scenario: generated-3106-11
seed: 3106
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 200/s, record_size: 1 KiB, config: {acks: all, enable.idempotence: false}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 1, delivery: at_least_once, startup: 4 s, processing: {time: 1.5 ms}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: add_brokers, count: 1}
