scenario: generated-20261230-04
seed: 20261230
duration: 28 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: events, partitions: 3, replication_factor: 1, config: {min.insync.replicas: 1}}
producers:
  - {name: app, topic: events, client: java, instances: 1, rate: 200/s, record_size: 200 B, keys: {count: 1000}, config: {linger.ms: 100, request.timeout.ms: 3000}}
consumers:
  - {group: readers, topics: [events], client: java, members: 3, startup: 4 s, processing: {time: 1.5 ms}, config: {session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: consumer_crash, target: members of readers}
  - {at: 11 s, kind: broker_crash, target: leader of events-0, duration: 12 s}
