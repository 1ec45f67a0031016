# model: flow
# librdkafka keeps a partition for 10 ms, so at 1 record/s it chooses one for almost every record. Each member is
# an M/D/1 queue at a load of 0.5, in which a record waits 1.5 s and takes 3 s. Pairs of records would wait 4.5 s.
scenario: librdkafka-spreads-rare-records
duration: 45 min
runs: 6
cluster: {brokers: 3}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: t, rate: 1/s, client: librdkafka, record_size: 1 KiB}]
consumers: [{group: g, topics: [t], members: 6, processing: {time: 3 s, batch: 1}}]
expect:
  - mean(delivery.latency) > 4 s
  - mean(delivery.latency) < 5 s
