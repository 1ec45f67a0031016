# In run 2, the group shrinks further than in run 1, and its peak lag is that of redelivered records.
scenario: lag-exceeds-delivery-latency
duration: 1 h
runs: 2
cluster: {brokers: 3, zones: [a, b, c], hardware: i3en.2xlarge}
topics: [{name: orders, partitions: 48, replication_factor: 3}]
producers: [{name: checkout, topic: orders, rate: 2900/s, record_size: 2 KiB, keys: {count: 1000000}}]
consumers:
  - {group: fulfilment, topics: [orders], processing: 5 ms, protocol: cooperative, members: 24,
     autoscaler: {kind: keda, lag_threshold: 500, min: 6, max: 48}}
objectives: [max(lag.time) < 10 min, max(delivery.latency) < 10 min]
