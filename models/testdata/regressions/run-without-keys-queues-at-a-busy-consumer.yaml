# The producer of t1 sends runs of 32 records to one partition. Their consumer is then busy 90 % of the time,
# so the mean wait is 0.9 / (2 × 0.1) × 0.9 s = 4 s, and the peak several times that. It is the second topic
# of the group, which the fault-free sample does not cover.
# model: flow
scenario: run-without-keys-queues-at-a-busy-consumer
duration: 30 min
runs: 3
cluster: {brokers: 3}
topics: [{name: t0, partitions: 24, replication_factor: 3}, {name: t1, partitions: 6, replication_factor: 3}]
producers:
  - {name: p0, topic: t0, rate: 0.1/s, record_size: 500 B, keys: {count: 5000}}
  - {name: p1, topic: t1, rate: 1/s, client: franz-go, record_size: 2 KiB, keys: none}
consumers: [{group: g, topics: [t0, t1], members: 2, processing: {time: 900 ms, batch: 500}}]
expect:
  - max(lag.time) > 12 s
  - max(lag.time) < 60 s
