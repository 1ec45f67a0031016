scenario: broken
duration: 1 min
cluster: {brokers: 3}
topics:
  - {name: events, partitions: 4, replication_factor: 3}
faults:
  - {at: 1 s, kind: partition}
  - {at: 1 s, kind: partition, target: broker 1}
  - {at: 1 s, kind: partition, between: [[broker 1]]}
  - {at: 1 s, kind: partition, between: [broker 1, broker 2]}
  - {at: 1 s, kind: partition, between: [[broker 1], []]}
  - {at: 1 s, kind: partition, between: [[broker 1], [broker 1, broker 9]]}
  - {at: 1 s, kind: partition, between: [[random], [each]]}
  - {at: 1 s, kind: network_delay, delay: 1 ms, between: [[broker 1], [clients]], target: broker 2}
  - {at: 1 s, kind: config_change, target: broker 1, config: {min.insync.replicas: 1}}
  - {at: 1 s, kind: config_change, topic: event, config: {min.insync.replicas: 1}}
  - {at: 1 s, kind: config_change, topic: events}
  - {at: 1 s, kind: config_change, topic: events, config: {min.insync.replicas: 0, linger.ms: 5}}
  - {at: 1 s, kind: rolling_restart, target: broker 1}
