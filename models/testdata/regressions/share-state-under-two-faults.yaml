# model: flow
# The topic needs one replica, but __share_group_state needs two. Once the second broker has stopped, no acknowledgement
# can be stored until a broker is back 40 s later, so the group stalls although the producer does not.
scenario: share-state-under-two-faults
duration: 150 s
runs: 3
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 1}}]
producers: [{name: app, topic: t, rate: 30/s, record_size: 500 B, keys: {count: 5000}}]
consumers: [{group: g, topics: [t], members: 3, protocol: share, processing: 1 ms}]
faults:
  - {at: 10 s, kind: broker_stop, target: broker 1, duration: 100 s}
  - {at: 20 s, kind: broker_stop, target: broker 2, duration: 40 s}
expect:
  - max(lag.time) > 35 s
  - max(lag.time) < 75 s
  - max(lag.records) > 800
