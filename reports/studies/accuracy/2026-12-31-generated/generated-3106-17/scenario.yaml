scenario: generated-3106-17
seed: 3106
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: librdkafka, instances: 2, rate: 100/s, record_size: 200 B, keys: {count: 1000}, config: {acks: 1, linger.ms: 20}}
consumers:
  - {group: readers, topics: [events], client: java, members: 3, startup: 4 s, processing: {time: 3 ms}, config: {isolation.level: read_committed, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_loss, target: leader of events-0, loss: 14 %, duration: 3 s}
  - {at: 11 s, kind: partition, between: [[broker 1, clients], [broker 2, broker 3, active controller]]}
