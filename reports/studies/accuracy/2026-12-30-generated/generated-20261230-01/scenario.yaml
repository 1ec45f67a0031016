scenario: generated-20261230-01
seed: 20261230
duration: 29 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000, group.consumer.min.session.timeout.ms: 6000, group.consumer.session.timeout.ms: 6000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: librdkafka, instances: 2, rate: 200/s, record_size: 1 KiB, keys: {count: 1000}, config: {linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 2, protocol: consumer, delivery: at_most_once, startup: 4 s, processing: {time: 1.5 ms}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 3], [active controller]], duration: 6 s}
  - {at: 6 s, kind: config_change, config: {min.insync.replicas: 1}, topic: events}
