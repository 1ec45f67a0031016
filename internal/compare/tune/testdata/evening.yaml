# Target tracking follows an evening burst, and the pods start slowly.
scenario: evening
duration: 12 h
runs: 6
cluster: {brokers: 3, racks: 3, hardware: m7g.xlarge}
topics:
  - {name: bids, partitions: 18, replication_factor: 3}
producers:
  - {name: app, topic: bids, instances: 2, record_size: 700 B,
     rate: {shape: diurnal, peak: 260/s, peak_to_trough: 5, period: 12 h,
            bursts: [{at: 8 h, factor: 1.6, rise: 3 min, hold: 15 min, decay: 10 min}]}}
consumers:
  - group: tuned
    topics: [bids]
    protocol: cooperative
    processing: 30 ms
    startup: 75 s
    autoscaler: {kind: target_tracking, metric: records_per_second, target: 14/s, min: 6, max: 18}
objectives:
  - max(lag.time) < 4 min
