scenario: backlog-at-unclean-election
duration: 150 s
runs: 6
cluster: {brokers: 3, controllers: 3, leaders: balanced}
topics:
  - {name: t, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: p, topic: t, rate: 3000/s, record_size: 2 KB, keys: {count: 100000, skew: 0}, config: {acks: 1, linger.ms: 100, batch.size: 200000}}
consumers:
  - {group: g, topics: [t], members: 6, processing: 1.4 ms}
faults:
  - {at: 10 s, kind: partition, duration: 1 min, between: [[broker 1], [broker 2, broker 3]]}
  - {at: 70 s, kind: broker_crash, target: broker 1, duration: 30 s}
