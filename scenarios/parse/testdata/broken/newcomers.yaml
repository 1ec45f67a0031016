# What people write who come from other places.
scenario: newcomers
duration: 1 min
cluster: {brokers: 3, config: {zookeeper.connect: "zk:2181", min.isr: 2, controlled.shutdown.max.retries: 3}}
topics:
  - {name: events, partitions: "1,000", replication_factor: 3, config: {min.isr: 2, replication.factor: 3}}
  - {name: orders, partitions: 1_000, replication_factor: 3}
producers:
  - {name: a, topic: events, rate: "1,000/s", record_size: "1,024 B", config: {batch.size: "16,384"}}
  - {name: b, topic: events, rate: 1_000_000/s, record_size: 1 KiB}
  - {name: c, topic: an event, rate: 1 000/s, record_size: 1 KiB}
objectives:
  - max(produce.stall < 5 s)
  - p99(lag.time{group=g} <= 1 min)
  - produce.availability >= 1,000
