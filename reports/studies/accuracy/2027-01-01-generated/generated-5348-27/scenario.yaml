scenario: generated-5348-27
seed: 5348
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
services: {store: {instances: 2, threads: 4, time: 10 ms}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: franz-go, instances: 2, rate: 200/s, record_size: 1 KiB, keys: {count: 1000}, config: {linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 2, startup: 4 s, processing: {time: 1.5 ms, threads: 8, calls: [store]}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_loss, target: controller 101, loss: 22 %, duration: 12 s}
  - {at: 11 s, kind: service_crash, target: instance 1 of store}
