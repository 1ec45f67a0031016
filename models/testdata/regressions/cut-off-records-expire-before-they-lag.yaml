# Clients are cut off from a broker for longer than the delivery timeout, and another broker pauses.
# model: flow
scenario: cut-off-records-expire-before-they-lag
duration: 6 min
replications: 3
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: events, partitions: 6, replication_factor: 2, config: {min.insync.replicas: 1}}]
producers:
  - {name: app, topic: events, client: java, instances: 4, rate: 100/s, record_size: 2 KiB, keys: none,
     config: {acks: all, linger.ms: 20, delivery.timeout.ms: 30000, request.timeout.ms: 15000}}
consumers: [{group: g2, topics: [events], client: librdkafka, members: 2, protocol: consumer, processing: {time: 1 ms}}]
faults:
  - {at: 40 s, kind: partition, between: [[broker 1], [clients]], duration: 150 s}
  - {at: 50 s, kind: broker_pause, target: broker 2, duration: 20 s}
expect:
  # The coordinator stays reachable. No record older than delivery.timeout.ms reaches the log.
  # A consumer reconnects up to 15 s after a producer. At this rate, a record is rarely unread at the cut.
  - max(lag.time) > 20 s
  - max(lag.time) < 45 s
