scenario: generated-20261230-29
seed: 20261230
duration: 34 s
warmup: 4 s
drain: 40 s
cluster: {brokers: 3, controllers: 0, hardware: container, config: {auto.leader.rebalance.enable: false, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3, replica.lag.time.max.ms: 10000}}
topics:
  - {name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: app, topic: events, client: kafka-python, client_version: "2.3.3", instances: 2, rate: 200/s, record_size: 1 KiB, config: {acks: 0}}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 2, protocol: cooperative, delivery: at_least_once, startup: 4 s, processing: {time: 0.5 ms}, config: {session.timeout.ms: 6000, heartbeat.interval.ms: 2000}}
faults:
  - {at: 5 s, kind: rolling_restart, target: members of readers, duration: 1 s}
  - {at: 11 s, kind: network_delay, target: clients, delay: 330 ms, jitter: 5 ms, duration: 3 s}
