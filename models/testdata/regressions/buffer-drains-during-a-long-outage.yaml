# Two brokers crash for an hour, and one partition of 20 is left below min.insync.replicas. Until the
# brokers are fenced nearly all writes wait, which fills the buffer of about 30,000 records. Afterwards only
# that partition waits: 200 records/s x 120 s of delivery.timeout.ms fit, so the others are written again.
# model: flow
scenario: buffer-drains-during-a-long-outage
duration: 2 h
replications: 1
cluster: {brokers: 5, hardware: i3en.2xlarge}
topics:
  - name: events
    partitions: 20
    replication_factor: 3
    config: {min.insync.replicas: 2}
    assignment: [[3, 1, 2], [1, 3, 4], [1, 4, 5], [1, 5, 3], [1, 3, 5], [2, 3, 4], [2, 4, 5], [2, 5, 3], [2, 3, 5], [3, 1, 4],
                 [3, 2, 5], [3, 4, 1], [4, 1, 5], [4, 2, 3], [4, 5, 1], [4, 3, 2], [5, 1, 3], [5, 2, 4], [5, 3, 1], [5, 4, 2]]
producers:
  - {name: app, topic: events, rate: 4000/s, record_size: 1 KiB, client: java, keys: {count: 1000000}, config: {acks: all, max.block.ms: 0}}
faults:
  - {at: 10 min, kind: broker_crash, target: broker 1, duration: 1 h}
  - {at: 10 min, kind: broker_crash, target: broker 2, duration: 1 h}
expect:
  # At most all records of the first minute.
  - max(records.lost.buffer) < 240000
  # 200 records/s for an hour, less the last 2 min, plus a few minutes of recovery and catch-up at most.
  - min(records.lost.expired) > 650000
  - max(records.lost.expired) < 800000
