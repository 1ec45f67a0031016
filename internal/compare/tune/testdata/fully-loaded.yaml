# A group with 12 to 23 consumers is exactly fully loaded at the peak.
scenario: fully-loaded
duration: 24 h
cluster: {brokers: 3, zones: 3, hardware: m7g.large}
topics: [{name: mail, partitions: 24, replication_factor: 3, config: {retention.ms: 86400000}}]
producers: [{name: app, topic: mail, record_size: 500 B, rate: {shape: diurnal, peak: 1500/s, peak_to_trough: 8}}]
consumers:
  - {group: sender, topics: [mail], processing: 8 ms, startup: 30 s, autoscaler: {kind: keda, lag_threshold: 500, min: 10, max: 24}}
objectives: [max(lag.time) < 2 min]
