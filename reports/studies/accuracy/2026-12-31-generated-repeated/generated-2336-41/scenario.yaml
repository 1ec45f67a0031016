scenario: generated-2336-41
seed: 2336
duration: 34 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
services: {store: {instances: 2, threads: 4, time: 10 ms}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: kafka-go, instances: 1, rate: 50/s, record_size: 10 KiB, config: {enable.idempotence: false}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 2, startup: 4 s, processing: {time: 6 ms, threads: 8, calls: [store]}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_loss, between: [[broker 2], [clients]], loss: 1 %, duration: 3 s}
  - {at: 11 s, kind: service_crash, target: store}
