# Full logs were sized with the run's mean rate, so a burst filled the disks before it began. Two days
# at the daily mean of 10 MB/s are 1,728 GB, or 57.6 % of a disk. The two hours at the peak and the
# burst add about 80 GB, and whole segments up to 5 GB.
scenario: burst-does-not-fill-the-past
duration: 2 h
replications: 1
cluster: {brokers: 3, racks: 3, logs: full, hardware: {profile: i3en.2xlarge, disk: 3 TB}}
topics: [{name: events, partitions: 3, replication_factor: 3, config: {retention.ms: 172800000}}]
producers:
  - name: app
    topic: events
    record_size: 50 KB
    rate: {shape: diurnal, peak: 15 MB/s, peak_to_trough: 3, phase: 13 h, bursts: [{at: 1 h, factor: 6, rise: 1 s, hold: 10 min, decay: 1 s}]}
expect:
  - min(disk.used) > 59 %
  - max(disk.used) < 62 %
