# A connection has one retransmission timer, so the five requests in flight get through together, 26.5 s after the
# first one. With one record per second, the fourth longest of 60 latencies is then 23.5 s. A timer for each
# request would give 26.5 s to all five.
# model: batch
scenario: blocked-requests-share-one-retransmission-timer
duration: 60 s
runs: 6
cluster: {brokers: 3, racks: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1/s, arrivals: even, client: java, record_size: 500 B}]
faults: [{at: 10 s, kind: partition, between: [[producer p], [rack 1, rack 2, rack 3]], duration: 20 s}]
expect:
  - p95(produce.latency) > 22 s
  - p95(produce.latency) < 25.5 s
