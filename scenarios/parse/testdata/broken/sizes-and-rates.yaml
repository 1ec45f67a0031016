scenario: broken
duration: 1 min
cluster: {brokers: 3}
topics:
  - {name: events, partitions: 1, replication_factor: 1}
producers:
  - {name: a, topic: events, rate: 2000, record_size: 1024}
  - {name: b, topic: events, rate: 2000 rps, record_size: 1 kb}
  - {name: c, topic: events, rate: 2000/sec, record_size: 1.5 B}
  - {name: d, topic: events, rate: 2m/s, record_size: 2 GiB}
  - {name: e, topic: events, rate: 5G/s, record_size: 0}
  - {name: f, topic: events, rate: fast, record_size: big}
  - {name: g, topic: events, rate: -1/s, record_size: {mean: 8 KiB, p99: 1 KiB}}
  - {name: h, topic: events, rate: 1 MB/s, record_size: {mean: 1 KiB, p99: 1 MiB}}
  - {name: i, topic: events, rate: 60 mb/s, record_size: 1 KiB}
  - {name: j, topic: events, rate: 60 Mbit/s, record_size: 1 KiB}
  - {name: k, topic: events, rate: 60 MB/min, record_size: 1 KiB}
  - {name: l, topic: events, rate: 1 TB/s, record_size: 10 B}
  - {name: m, topic: events, rate: 60 MB/s, record_size: small}
