# While a service is down, every record that calls it becomes a dead letter.
# model: flow
scenario: failed-calls-become-dead-letters
duration: 1 h
replications: 1
cluster: {brokers: 6, racks: 3, hardware: m7g.2xlarge}
topics: [{name: events, partitions: 24, replication_factor: 3}]
producers: [{name: app, topic: events, instances: 6, rate: 200/s, record_size: 2 KB}]
services:
  database: {instances: 2, threads: 20, time: 2 ms}
consumers:
  - {group: readers, topics: [events], members: 6, processing: {time: 1 ms, calls: [database], on_failure: dead_letter}}
faults: [{at: 20 min, kind: service_crash, target: database, duration: 5 min}]
expect:
  # 200 records/s for 5 min.
  - min(records.dead_lettered) > 59000
  - max(records.dead_lettered) < 61000
