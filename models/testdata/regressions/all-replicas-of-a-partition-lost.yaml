# Partition 0 loses all its replicas and restarts with an empty log when its brokers are back, after
# 10 min. It does not wait the hours in which they re-replicate the other partitions.
# model: flow
scenario: all-replicas-of-a-partition-lost
duration: 12 h
replications: 1
cluster: {brokers: 6, hardware: m7g.xlarge}
topics:
  - name: events
    partitions: 4
    replication_factor: 3
    config: {min.insync.replicas: 2}
    assignment: [[1, 2, 3], [4, 5, 1], [5, 6, 2], [6, 4, 3]]
producers: [{name: app, topic: events, rate: 80 MB/s, record_size: 100 KB, config: {acks: all}}]
faults:
  - {at: 5 h, kind: disk_loss, target: broker 1, duration: 10 min}
  - {at: 301 min, kind: disk_loss, target: broker 2, duration: 10 min}
  - {at: 302 min, kind: disk_loss, target: broker 3, duration: 10 min}
expect:
  # The last replica is down for 10 min; up to 2 min more are allowed for its start and the election.
  - min(leaderless.time) > 7 min
  - max(leaderless.time) < 12 min
  # From the second fault until the last replica is back and the others have joined it.
  - max(under_min_isr.time) < 13 min
  # 3 partitions x 360 GB at no more than 131 MB/s each.
  - min(under_replicated.time) > 2 h
