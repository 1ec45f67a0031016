scenario: generated-20261230-05
seed: 20261230
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 2, rate: 100/s, record_size: 10 KiB, keys: {count: 1000}, transactions: {every: 500 ms}, config: {linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: sarama, members: 3, delivery: at_least_once, startup: 4 s, processing: {time: 0.2 ms, distribution: exponential}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_delay, target: clients, delay: 93 ms, jitter: 5 ms, duration: 6 s}
