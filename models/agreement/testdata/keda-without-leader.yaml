# Partition 0 has no leader from 30 s to 4 min. From 1 min, the traffic needs more than one consumer.
scenario: keda-without-leader
duration: 6 min
cluster: {brokers: 4, controllers: 1, hardware: m7g.large}
topics: [{name: t, partitions: 4, replication_factor: 1, assignment: [[4], [1], [2], [3]]}]
producers:
  - {name: p, topic: t, record_size: 200 B, config: {acks: 1}, rate: {shape: steps, steps: [{at: 0 s, rate: 2/s}, {at: 1 min, rate: 25/s}]}}
consumers:
  - {group: g, topics: [t], members: 1, processing: 100 ms, autoscaler: {kind: keda, min: 1, max: 4, lag_threshold: 100}}
faults: [{at: 30 s, kind: broker_stop, target: broker 4, duration: 210 s}]
