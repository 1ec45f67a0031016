# A leader that is cut off loses records until the producers refresh their metadata.
scenario: cut-off
duration: 365 d
cluster: {brokers: 3, leaders: balanced, controllers: 3, zones: [a, b, c], hardware: i3en.2xlarge}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers:
  - {name: p, topic: t, record_size: 1 KiB, instances: 2, rate: {shape: diurnal, peak: 2000/s, peak_to_trough: 2},
     config: {acks: 1, linger.ms: 20, metadata.max.age.ms: 30000}}
faults:
  - {process: exponential, each: broker, mtbf: 8760 h, kind: partition, duration: {lognormal: {median: 2 min, p99: 30 min}}}
