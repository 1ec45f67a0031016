# model: flow
# A paused member holds locks only if its pending fetch acquires a record within fetch.max.wait.ms. With one record
# per 100 s and partition, that happens in 0.25 % of runs. The partition's other member processes all later records.
scenario: paused-share-consumer-without-records
duration: 90 s
runs: 3
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: t, rate: 0.06/s, record_size: 500 B, keys: {count: 5000}}]
consumers: [{group: g, topics: [t], members: 12, protocol: share, processing: 1 ms}]
faults: [{at: 20 s, kind: consumer_pause, target: member 1 of g, duration: 40 s}]
expect:
  - max(lag.time) < 5 s
