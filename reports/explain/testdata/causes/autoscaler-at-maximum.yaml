# For 20 min, 1,600 records/s arrive, and 8 consumers at 12 ms per record handle 667. The autoscaler reaches its
# maximum within 30 s, so the maximum causes the lag. Its rebalances cause the duplicates.
scenario: autoscaler-at-maximum
duration: 3 h
cluster: {brokers: 3}
topics: [{name: t, partitions: 24, replication_factor: 3}, {name: other, partitions: 3, replication_factor: 3}]
producers:
  - {name: p, topic: t, record_size: 1 KB, rate: {shape: steps, steps: [{at: 0 s, rate: 60/s}, {at: 1 h, rate: 1600/s}, {at: 80 min, rate: 60/s}]}}
  - {name: unrelated, topic: other, record_size: 1 KB, rate: 200/s}
consumers:
  - {group: g, topics: [t], protocol: cooperative, processing: {time: 12 ms}, autoscaler: {kind: keda, minReplicaCount: 1, maxReplicaCount: 8, lagThreshold: 5000}}
