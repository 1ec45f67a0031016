# A broker that cannot reach the controller gets no permission to shut down, so it keeps serving and the
# rolling restart waits. It acknowledges acks=1 writes as a deposed leader until the partition heals, and
# then loses them: 20 records/s x 60 s = 1,200.
# model: flow
scenario: rolling-restart-waits-for-a-cut-off-broker
duration: 3 min
replications: 2
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: events, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 1}}]
producers: [{name: app, topic: events, rate: 60/s, record_size: 1 KiB, keys: {count: 5000}, config: {acks: 1}}]
faults:
  - {at: 20 s, kind: partition, between: [[rack 1], [rack 2, rack 3]], duration: 60 s}
  - {at: 25 s, kind: rolling_restart, duration: 5 s, pause: 10 s}
expect:
  - min(records.lost.acked) > 1000
  - max(records.lost.acked) < 1500
  # Stopping broker 2 during the partition would leave a partition without a leader for more than 10 s.
  - max(produce.stall) < 5 s
