# The second fault is sampled less often than the first, but lasts twice as long.
scenario: many-followers
duration: 4 min
cluster: {brokers: 3, controllers: 3}
topics: [{name: t, partitions: 60, replication_factor: 3}]
producers: [{name: app, topic: t, rate: 2/s, record_size: 200 B}]
faults:
  - {at: 5 s, kind: broker_crash, target: broker 3, duration: 60 s}
  - {at: 100 s, kind: partition, between: [[broker 3], [broker 1, broker 2, controller 101, controller 102, controller 103]], duration: 120 s}
objectives: [max(under_replicated.time) < 1 min]
