scenario: generated-20261230-12
seed: 20261230
duration: 16 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 1, replication_factor: 2, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 2, rate: 200/s, record_size: 200 B, keys: {count: 1000}, config: {compression.type: lz4}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 1, startup: 4 s, processing: {time: 1.5 ms, distribution: exponential}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_loss, target: broker 3, loss: 7.2 %, duration: 6 s}
