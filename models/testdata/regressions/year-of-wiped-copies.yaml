# Broker 1 has the only replica of every topic, and loses its disk once a year. Each wipe removes the
# 1 d x 10/s = 864,000 retained records from three logs, and they count once. 10 % allows for the
# records that are lost while the broker is down, and for the error of the calculation.
# model: years
scenario: year-of-wiped-copies
duration: 365 d
cluster: {brokers: 3, controllers: 3, config: {log.retention.ms: 86400000}}
topics:
  - {name: a, partitions: 1, replication_factor: 1, assignment: [[1]]}
  - {name: b, partitions: 1, replication_factor: 1, assignment: [[1]]}
  - {name: c, partitions: 1, replication_factor: 1, assignment: [[1]]}
producers: [{name: p, topic: a, rate: 10/s, record_size: 100 B}]
consumers:
  - {group: f, topics: [a], members: 1, processing: 1 ms, forward: b}
  - {group: g, topics: [b], members: 1, processing: 1 ms, forward: c}
faults: [{process: exponential, each: broker, mtbf: 8760 h, kind: disk_loss, duration: 10 s}]
expect:
  - "records.truncated >= 780000"
  - "records.truncated <= 950000"
