scenario: generated-3106-23
seed: 3106
duration: 22 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 1, replication_factor: 1, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: kafka-python, client_version: "3.0.13", instances: 1, rate: 100/s, record_size: 10 KiB, keys: {count: 1000}, config: {acks: all, linger.ms: 100}}
consumers:
  - {group: readers, topics: [events], client: kafka-python, client_version: "3.0.13", members: 2, protocol: cooperative, delivery: at_most_once, startup: 4 s, processing: {time: 3 ms}, config: {auto.offset.reset: earliest, session.timeout.ms: 10000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: network_delay, target: clients, delay: 200 ms, duration: 3 s}
  - {at: 11 s, kind: disk_loss, target: broker 3, duration: 6 s}
