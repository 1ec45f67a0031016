scenario: generated-3106-03
seed: 3106
duration: 29 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 1, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: librdkafka, instances: 1, rate: 200/s, record_size: 10 KiB, keys: {count: 1000}, config: {acks: 1, compression.type: zstd, request.timeout.ms: 3000}}
consumers:
  - {group: readers, topics: [events], client: aiokafka, members: 2, delivery: at_least_once, startup: 4 s, processing: {time: 1.5 ms, distribution: exponential}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_loss, between: [[broker 1], [broker 2]], loss: 2.4 %, duration: 18 s}
  - {at: 6 s, kind: broker_crash, target: broker 3}
