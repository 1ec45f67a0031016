# A weekend every seven seconds of a year.
scenario: weekends
duration: 365 d
cluster: {brokers: 3}
topics: [{name: events, partitions: 3, replication_factor: 3}]
producers:
  - {name: a, topic: events, record_size: 1 KiB, rate: {shape: diurnal, peak: 1000/s, peak_to_trough: 5, period: 1 s, weekend: 0.5}}
