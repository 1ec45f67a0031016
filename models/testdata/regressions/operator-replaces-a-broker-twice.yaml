# Each broker holds half of 2 h of 20 MB/s, 72 GB, and 8 GB that await deletion. A replacement gains
# 60 - 10 MB/s and takes 27 min. The second loss hits the replacement, so the 12 partitions of
# broker 2 are under-replicated twice, for 10 min and then for up to 27 min.
scenario: operator-replaces-a-broker-twice
duration: 4 h
replications: 2
cluster:
  brokers: 6
  racks: 3
  controllers: 3
  hardware: m7g.2xlarge
  logs: full
  leaders: balanced
  operator: {replace_after: 10 min, throttle: 60 MB/s}
topics: [{name: events, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2, retention.ms: 7200000}}]
producers: [{name: app, topic: events, instances: 6, rate: 20 MB/s, record_size: 2 KB}]
faults:
  - {at: 30 min, kind: machine_loss, target: broker 2}
  - {at: 2 h, kind: machine_loss, target: broker 2}
expect:
  - records.lost.acked == 0
  - min(reassign.time) > 26 min
  - max(reassign.time) < 29 min
  - min(under_replicated.time) > 45000 s
  - max(under_replicated.time) < 56000 s
