# Long after the broker's pause, a librdkafka batch call still takes all records that wait for its member. Old
# records therefore do not stay behind through one eviction after another. The batch model gives peaks of 810 to
# 1,070 s in 12 runs.
# model: flow
scenario: polls-are-complete-after-a-write-stall
duration: 10 h
runs: 3
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, rate: 0.1/s, client: java, instances: 8, record_size: 500 B, keys: none, config: {linger.ms: 100}}]
consumers: [{group: g, topics: [t], client: librdkafka, members: 6, protocol: eager, processing: {time: 30 s, batch: 500}}]
faults: [{at: 900 s, kind: broker_pause, target: broker 5, duration: 60 s}]
expect:
  - max(lag.time) > 600 s
  - max(lag.time) < 1300 s
