# Disks that fill up in a burst. readCases in cases_test.go describes the comments.
---
# long: true
# fix: cluster.hardware.disk=
# priced: true
scenario: burst-fills-disks
duration: 72 h
runs: 2
cluster:
  kafka: 3.9
  brokers: 6
  racks: 3
  hardware: {profile: kafka.m7g.2xlarge, disk: 2000 GiB}
  logs: full
  config: {remote.log.storage.system.enable: true, min.insync.replicas: 2, log.retention.hours: 24}
topics:
  - {name: clicks, partitions: 12, replication_factor: 3, config: {remote.storage.enable: true, local.retention.ms: 21600000}}
  - {name: orders, partitions: 12, replication_factor: 3}
producers:
  - name: web
    topics: [clicks, orders]
    instances: 4
    record_size: 50 KB
    rate: {shape: diurnal, peak: 70 MB/s, peak_to_trough: 3, bursts: [{at: 24 h, factor: 3, rise: 1 h, hold: 24 h, decay: 2 h}]}
consumers: [{group: ledger, topics: [orders], members: 12, processing: 1 ms}]
objectives: [max(produce.stall) < 30 s, records.lost.acked == 0, max(lag.time) < 5 min, max(disk.used) < 85 %]
