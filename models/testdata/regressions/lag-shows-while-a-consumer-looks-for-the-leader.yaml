# Producers find the new leaders at once, and franz-go consumers up to 10 s later. The records of all
# producer instances count as lag in the meantime. The batch model's runs peak at 360 to 1,830 records.
# model: flow
scenario: lag-shows-while-a-consumer-looks-for-the-leader
duration: 1 min
runs: 8
cluster: {brokers: 3, racks: 3}
topics: [{name: t0, partitions: 24, replication_factor: 3}]
producers: [{name: p, topic: t0, rate: 240/s, client: java, instances: 8, record_size: 500 B, keys: {count: 5000}, config: {acks: 1}}]
consumers: [{group: g0, topics: [t0], client: franz-go, members: 24, processing: {time: 0.01 ms}}]
faults: [{at: 10 s, kind: broker_crash, target: broker 3, duration: 30 s}]
expect:
  - max(lag.records) > 620
  - max(lag.records) < 1830
