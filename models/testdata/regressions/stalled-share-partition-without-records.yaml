# model: flow
# The crashed member's partition has no consumer for the session timeout of 45 s. It receives a record
# every 10 h, so almost no run has one that waits. All other records take a second.
scenario: stalled-share-partition-without-records
duration: 1 h
runs: 3
cluster: {brokers: 3}
topics: [{name: t, partitions: 12, replication_factor: 3}]
producers: [{name: app, topic: t, rate: 1.2/h, record_size: 1 KiB, keys: {count: 5000}}]
consumers: [{group: g, topics: [t], members: 12, protocol: share, processing: {time: 1 s, batch: 1}}]
faults: [{at: 15 min, kind: consumer_crash, target: member 1 of g, duration: 2 min}]
expect:
  - max(lag.time) < 5 s
