scenario: broken
duration: 1 min
cluster: {brokers: 3}
topics:
  - {name: events, partitions: 4, replication_factor: 3}
producers:
  - {name: a, topic: events, record_size: 1 KiB, rate: {peak: 1M/s}}
  - {name: b, topic: events, record_size: 1 KiB, rate: {shape: sine, peak: 1M/s}}
  - {name: c, topic: events, record_size: 1 KiB, rate: {shape: diurnal, peak: 1M/s, trough: 5, steps: []}}
  - {name: d, topic: events, record_size: 1 KiB, rate: {shape: diurnal, peak: 1M/s, peak_to_trough: 0.5, phase: 25 h}}
  - {name: e, topic: events, record_size: 1 KiB, rate: {shape: steps, steps: [{at: 5 s, rate: 1/s}, {at: 5 s, rate: 2/s}]}}
  - {name: f, topic: events, record_size: 1 KiB, rate: {shape: steps, steps: []}}
  - {name: g, topic: events, record_size: 1 KiB, rate: {shape: trace}}
  - {name: h, topic: events, record_size: 1 KiB, rate: {shape: trace, file: day.csv, points: [{at: 0 s, rate: 1/s}]}}
  - {name: i, topic: events, record_size: 1 KiB, rate: {shape: constant, rate: 1/s, bursts: [{at: 1 s, factor: x}]}}
