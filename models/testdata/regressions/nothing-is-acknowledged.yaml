# If the logs do not fit, no record is ever acknowledged. The separately rounded losses then exceeded
# the number of records by one, and the run ended with an internal error.
scenario: nothing-is-acknowledged
duration: 3 h
replications: 1
cluster: {brokers: 3, racks: 3, logs: full, hardware: {profile: m7g.xlarge, disk: 10 GB}}
topics: [{name: events, partitions: 48, replication_factor: 3}]
producers:
  - name: app
    topic: events
    record_size: 1 KB
    instances: 12
    rate: {shape: diurnal, peak: 90 MB/s, peak_to_trough: 3, phase: 15 h, bursts: [{at: 1 h, factor: 8, rise: 1 min, hold: 20 min, decay: 1 min}]}
expect:
  - max(records.lost.acked) == 0
  - max(records.delivered) == 0
