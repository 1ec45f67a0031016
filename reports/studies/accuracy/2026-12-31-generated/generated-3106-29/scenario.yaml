scenario: generated-3106-29
seed: 3106
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 5000}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, client: aiokafka, instances: 1, rate: 200/s, record_size: 200 B, keys: {count: 1000}, config: {acks: 1, linger.ms: 100, compression.type: gzip}}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, delivery: at_most_once, startup: 4 s, processing: {time: 1.5 ms}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: disk_loss, target: leader of events-0, duration: 12 s}
