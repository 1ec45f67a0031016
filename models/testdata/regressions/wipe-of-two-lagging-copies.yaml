# Topics b and c have a copy of each of 120 s x 10/s = 1,200 records, give or take 140 (four standard
# deviations). Their reader has processed 300 copies, and may have fetched up to 500 more. A record that
# it had not fetched is lost once, although both logs lose it.
# model: batch flow
scenario: wipe-of-two-lagging-copies
duration: 600 s
runs: 1
cluster: {brokers: 3, controllers: 3, logs: empty}
topics:
  - {name: a, partitions: 1, replication_factor: 1, assignment: [[2]]}
  - {name: b, partitions: 1, replication_factor: 1, assignment: [[1]]}
  - {name: c, partitions: 1, replication_factor: 1, assignment: [[1]]}
producers: [{name: p, topic: a, rate: 10/s, record_size: 100 B}]
consumers:
  - {group: f, topics: [a], members: 1, processing: 1 ms, forward: b}
  - {group: h, topics: [a], members: 1, processing: 1 ms, forward: c}
  - {group: r, topics: [b, c], members: 1, processing: 400 ms}
faults: [{at: 120 s, kind: disk_loss, target: broker 1, duration: 5 s}]
expect:
  - "min(records.truncated) >= 1060"
  - "max(records.truncated) <= 1340"
  - "min(records.lost.acked) >= 660"
  - "max(records.lost.acked) <= 1190"
