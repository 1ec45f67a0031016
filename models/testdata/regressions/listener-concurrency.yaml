# Spring's listener concurrency multiplies the replicas of an autoscaler: 8 pods run 24 consumers.
# At 12 ms per record they process 2,000 records/s, which is enough for the peak of 1,600.
# model: flow
scenario: listener-concurrency
duration: 3 h
replications: 6
cluster: {brokers: 3}
topics: [{name: t, partitions: 24, replication_factor: 3}]
producers: [{name: p, topic: t, record_size: 1 KB, rate: {shape: steps, steps: [{at: 0 s, rate: 60/s}, {at: 1 h, rate: 1600/s}, {at: 80 min, rate: 60/s}]}}]
consumers:
  - {group: g, topics: [t], processing: {time: 12 ms}, config: {file: listener-concurrency.properties}, autoscaler: {kind: keda, minReplicaCount: 1, maxReplicaCount: 8, lagThreshold: 5000}}
expect:
  - max(consumers.members) == 24
  # KEDA needs a few 15 s periods to grow from 1 pod to 8. With 8 consumers the lag would be 28 min.
  - max(lag.time) < 2 min
