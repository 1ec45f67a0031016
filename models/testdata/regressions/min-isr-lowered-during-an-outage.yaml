# With two replicas down, writes stop until min.insync.replicas is lowered 20 min later.
# model: flow
scenario: min-isr-lowered-during-an-outage
duration: 3 h
replications: 2
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: m7g.2xlarge}
topics: [{name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}]
producers: [{name: app, topic: events, rate: 1000/s, record_size: 100 B}]
faults:
  - {at: 1 h, kind: broker_stop, target: broker 2, duration: 1 h}
  - {at: 1 h, kind: broker_stop, target: broker 3, duration: 1 h}
  - {at: 80 min, kind: config_change, topic: events, config: {min.insync.replicas: 1}}
expect:
  - min(under_min_isr.time) > 19.5 min
  - max(under_min_isr.time) < 20.5 min
  # Records expire after delivery.timeout.ms (2 min), so those of 18 min are lost, within 1 %.
  - min(records.lost.expired) > 1069000
  - max(records.lost.expired) < 1091000
