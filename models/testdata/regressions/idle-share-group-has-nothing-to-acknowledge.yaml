# model: flow
# The crash stops the high watermark of every partition until the broker is fenced after about 9 s. The
# members are idle, so no acknowledgement waits for __share_group_state, and they process the records as
# fast as they are committed. Waiting 14 s for the state would queue 14 s * 160/s = 2,240 records.
scenario: idle-share-group-has-nothing-to-acknowledge
duration: 90 s
runs: 6
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: app, topic: t, rate: 160/s, instances: 2, record_size: 2 KiB, keys: {count: 5000}}]
consumers: [{group: g, topics: [t], members: 3, protocol: share, processing: 0.2 ms}]
faults: [{at: 30 s, kind: broker_crash, target: broker 3, duration: 50 s}]
expect:
  - max(lag.records) < 1800
