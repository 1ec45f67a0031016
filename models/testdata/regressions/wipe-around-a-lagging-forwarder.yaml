# The group has forwarded half of 120 s x 10/s = 1,200 records, give or take 140 (four standard
# deviations), when its input and output are wiped. No record counts twice. The forwarded half,
# give or take 100, has no reader and is lost.
# model: batch flow
scenario: wipe-around-a-lagging-forwarder
duration: 600 s
runs: 1
cluster: {brokers: 3, controllers: 3, logs: empty}
topics:
  - {name: a, partitions: 1, replication_factor: 1, assignment: [[1]]}
  - {name: b, partitions: 1, replication_factor: 1, assignment: [[1]]}
producers: [{name: p, topic: a, rate: 10/s, record_size: 100 B}]
consumers: [{group: f, topics: [a], members: 1, processing: 200 ms, forward: b}]
faults: [{at: 120 s, kind: disk_loss, target: broker 1, duration: 5 s}]
expect:
  - "min(records.truncated) >= 1060"
  - "max(records.truncated) <= 1340"
  - "min(records.lost.acked) >= 500"
  - "max(records.lost.acked) <= 1340"
