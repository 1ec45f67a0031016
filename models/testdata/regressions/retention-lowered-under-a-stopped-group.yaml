# Retention is cut to 10 min while a group is down, so the group loses what is older.
# model: flow
scenario: retention-lowered-under-a-stopped-group
duration: 3 h
replications: 2
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: m7g.2xlarge}
topics: [{name: events, partitions: 24, replication_factor: 3, config: {segment.ms: 60000}}]
producers: [{name: app, topic: events, instances: 6, rate: 10000/s, record_size: 2 KB}]
consumers: [{group: readers, topics: [events], members: 24, processing: {time: 0.05 ms}, config: {auto.offset.reset: earliest}}]
faults:
  - {at: 1 h, kind: consumer_stop, target: members of readers, duration: 1 h}
  - {at: 80 min, kind: config_change, topic: events, config: {retention.ms: 600000}}
  - {at: 100 min, kind: config_change, topic: events, config: {retention.ms: -1}}
expect:
  # The last check with the short retention is between 95 and 100 min. It deletes whole segments of
  # 1 min that are 10 min old, so the records from 60 min until 84 to 90 min are lost.
  - min(records.lost.retention) >= 14400000
  - max(records.lost.retention) <= 18000000
