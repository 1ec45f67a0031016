# A week of the mean rate of 40 records/s is 25 GB, and the segments add 13 GB. A week of the peak would not fit.
scenario: disk-fits-the-mean-traffic
duration: 24 h
runs: 6
cluster: {brokers: 3, controllers: 3, zones: [a, b, c], hardware: {profile: m7g.large, disk: 45 GB}}
topics: [{name: t, partitions: 12, replication_factor: 3}]
producers: [{name: p, topic: t, rate: {shape: diurnal, peak: 60/s, peak_to_trough: 3}, record_size: 1 KiB}]
objectives: [max(produce.stall) < 5 s]
