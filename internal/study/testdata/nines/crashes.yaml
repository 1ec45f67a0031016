# A crash occasionally loses the few records that the followers have not fetched.
scenario: crashes
duration: 365 d
cluster: {brokers: 4, controllers: 3, zones: [a, b, c], hardware: i3en.2xlarge}
topics: [{name: t, partitions: 16, replication_factor: 3}]
producers:
  - {name: p, topic: t, record_size: 1 KiB, instances: 4, rate: {shape: diurnal, peak: 20000/s, peak_to_trough: 2},
     config: {acks: 1, linger.ms: 20}}
faults:
  - {process: exponential, each: broker, mtbf: 2600 h, kind: broker_crash, duration: {lognormal: {median: 2 min, p99: 15 min}}}
