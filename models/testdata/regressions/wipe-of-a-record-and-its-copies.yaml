# Broker 1 has the only replica of every topic, and is wiped after 60 s x 10/s = 600 records, give or
# take 100 (four standard deviations). Each is removed from three logs, and counts once.
# model: batch flow
scenario: wipe-of-a-record-and-its-copies
duration: 100 s
runs: 1
cluster: {brokers: 3, controllers: 3, logs: empty}
topics:
  - {name: a, partitions: 1, replication_factor: 1, assignment: [[1]]}
  - {name: b, partitions: 1, replication_factor: 1, assignment: [[1]]}
  - {name: c, partitions: 1, replication_factor: 1, assignment: [[1]]}
producers: [{name: p, topic: a, rate: 10/s, record_size: 100 B}]
consumers:
  - {group: f, topics: [a], members: 1, processing: 1 ms, forward: b}
  - {group: g, topics: [b], members: 1, processing: 1 ms, forward: c}
faults: [{at: 60 s, kind: disk_loss, target: broker 1, duration: 10 s}]
expect:
  - "min(records.truncated) >= 500"
  - "max(records.truncated) <= 700"
