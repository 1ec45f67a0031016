# The records that wait 60 s for the lost leader fit in one batch of librdkafka. A fast consumer usually
# processes them between two lag measurements. The batch model gives 0.1 s.
# model: flow
scenario: backlog-in-one-batch-passes-between-lag-measurements
duration: 2 min
runs: 8
cluster: {brokers: 3, racks: 3}
topics: [{name: t0, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t0, rate: 6/s, client: librdkafka, record_size: 500 B, keys: {count: 5000}, config: {acks: 1, linger.ms: 100}}]
consumers: [{group: g0, topics: [t0], client: franz-go, members: 3, processing: {time: 0.01 ms}}]
faults: [{at: 10 s, kind: machine_loss, target: broker 3, duration: 100 s}]
expect:
  - max(lag.time) < 25 s
  - produce.stall > 50 s
