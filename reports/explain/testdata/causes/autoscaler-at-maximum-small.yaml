# From 20 s to 80 s, 100 records/s arrive, and 2 consumers at 50 ms per record handle 40.
scenario: autoscaler-at-maximum-small
duration: 100 s
cluster: {brokers: 3}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers: [{name: p, topic: t, record_size: 100 B, rate: {shape: steps, steps: [{at: 0 s, rate: 10/s}, {at: 20 s, rate: 100/s}, {at: 80 s, rate: 10/s}]}}]
consumers:
  - {group: g, topics: [t], protocol: cooperative, processing: {time: 50 ms}, config: {max.poll.records: 10}, autoscaler: {kind: keda, minReplicaCount: 1, maxReplicaCount: 2, lagThreshold: 100}}
