# With one replica, only the long outages outlast the delivery timeout. The loss has a heavy tail.
scenario: outages
duration: 365 d
cluster: {brokers: 3, controllers: 3, zones: [a, b, c], hardware: i3en.2xlarge}
topics: [{name: t, partitions: 12, replication_factor: 1}]
producers:
  - {name: p, topic: t, record_size: 1 KiB, instances: 2, rate: {shape: diurnal, peak: 500/s, peak_to_trough: 5},
     keys: {count: 10000}, config: {acks: all, linger.ms: 20}}
faults:
  - {process: exponential, each: broker, mtbf: 2600 h, kind: broker_stop, duration: {lognormal: {median: 2 min, p99: 30 min}}}
