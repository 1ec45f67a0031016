scenario: generated-20261230-21
seed: 20261230
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 2, rate: 100/s, record_size: 200 B}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 1, protocol: cooperative, startup: 4 s, processing: {time: 3 ms}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_delay, target: each, delay: 66 ms, duration: 12 s}
