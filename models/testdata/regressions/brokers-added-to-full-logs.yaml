# A week of 20 MB/s is 12.1 TB, and 36.3 TB with three replicas. Each of the three new brokers gets a
# ninth, 4.03 TB, and 6.7 MB/s of new records, which count against its throttle. It gains
# 73.3 MB/s and needs 15.3 h. A leader with more than its share to send can add a few hours.
scenario: brokers-added-to-full-logs
duration: 24 h
replications: 2
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: m7g.2xlarge, logs: full}
topics: [{name: events, partitions: 72, replication_factor: 3}]
producers: [{name: app, topic: events, instances: 6, rate: 20 MB/s, record_size: 2 KB}]
faults: [{at: 1 h, kind: add_brokers, count: 3, throttle: 80 MB/s}]
expect:
  - min(reassign.time) > 15.2 h
  - max(reassign.time) < 19 h
