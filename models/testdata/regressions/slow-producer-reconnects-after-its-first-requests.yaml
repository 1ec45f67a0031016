# The timers of each connection start with its first request after the cut, so the 4,800 waiting records arrive
# over a few seconds. Meanwhile each batch call of librdkafka waits for 500 records or 100 ms. The batch model gives
# peaks of 550 to 1,860 records in 24 runs, and 1,050 on average.
# model: flow
scenario: slow-producer-reconnects-after-its-first-requests
duration: 80 s
runs: 4
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 24, replication_factor: 2, config: {min.insync.replicas: 1}}]
producers:
  - {name: p, topic: t, rate: 80/s, client: librdkafka, instances: 8, record_size: 2 KiB, keys: none, config: {acks: all, linger.ms: 100}}
consumers: [{group: g, topics: [t], client: librdkafka, members: 6, protocol: consumer, processing: {time: 0.375 ms, batch: 500}}]
faults: [{at: 5 s, kind: partition, between: [[producer p], [rack 1, rack 2, rack 3]], duration: 60 s}]
expect:
  - max(lag.records) > 780
  - max(lag.records) < 1860
