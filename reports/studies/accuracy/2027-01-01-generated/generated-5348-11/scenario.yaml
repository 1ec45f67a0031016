scenario: generated-5348-11
seed: 5348
duration: 29 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 4, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 2, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 100/s, record_size: 10 KiB, keys: {count: 1000}, config: {acks: 1, linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: java, members: 2, startup: 4 s, processing: {time: 0.2 ms}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: producer_crash, target: producer app, duration: 6 s}
  - {at: 6 s, kind: reassign, to: [1, 2], throttle: 5 MB/s}
