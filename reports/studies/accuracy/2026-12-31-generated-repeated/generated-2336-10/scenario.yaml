scenario: generated-2336-10
seed: 2336
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000, group.consumer.min.session.timeout.ms: 6000, group.consumer.session.timeout.ms: 6000, group.consumer.min.heartbeat.interval.ms: 2000, group.consumer.heartbeat.interval.ms: 2000}}
services: {store: {instances: 2, threads: 4, time: 10 ms}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: java, instances: 2, rate: 50/s, record_size: 1 KiB, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], client: franz-go, members: 1, protocol: consumer, commit: after_each_poll, startup: 4 s, processing: {time: 0.4 ms, threads: 8, calls: [store]}, config: {auto.offset.reset: earliest}}
faults:
  - {at: 5 s, kind: network_loss, target: leader of events-0, loss: 3 %, duration: 18 s}
  - {at: 8 s, kind: service_errors, target: store, share: 21 %, duration: 12 s}
