# The wipe removes what the log has received, whatever the rate is by then: 120 s x 10/s, and
# 20 s x 90/s in the burst, or 3,000 records, give or take 300 (four standard deviations, and the ramps).
# model: batch flow
scenario: wipe-after-a-burst
duration: 150 s
runs: 1
cluster: {brokers: 3, controllers: 3, logs: empty}
topics: [{name: a, partitions: 1, replication_factor: 1, assignment: [[1]]}]
producers:
  - name: p
    topic: a
    rate: {shape: constant, rate: 10/s, bursts: [{at: 80 s, factor: 10, hold: 20 s}]}
    record_size: 100 B
consumers: [{group: g, topics: [a], members: 1, processing: 1 ms}]
faults: [{at: 120 s, kind: disk_loss, target: broker 1, duration: 5 s}]
expect:
  - "min(records.truncated) >= 2700"
  - "max(records.truncated) <= 3300"
