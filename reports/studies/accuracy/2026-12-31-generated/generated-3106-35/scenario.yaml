scenario: generated-3106-35
seed: 3106
duration: 23 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 2, rate: 200/s, record_size: 200 B, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 1, delivery: at_least_once, startup: 4 s, processing: {time: 0.5 ms, distribution: exponential}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: config_change, config: {min.insync.replicas: 1}, topic: events, duration: 3 s}
  - {at: 6 s, kind: network_delay, target: each, delay: 39 ms, duration: 12 s}
