# The partition has a leader until its second replica crashes, 200 s before the load ends.
# model: flow
scenario: leaderless-from-the-second-crash
duration: 600 s
runs: 1
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 2, assignment: [[1, 2]]}]
producers: [{name: p, topic: t, rate: 20/s, record_size: 300 B}]
faults: [{at: 20 s, kind: broker_crash, target: broker 2}, {at: 400 s, kind: broker_crash, target: broker 1}]
expect:
  - min(leaderless.time) > 190 s
  - max(leaderless.time) < 201 s
