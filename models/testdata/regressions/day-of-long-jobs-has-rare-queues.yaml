# model: flow
# Each member is an M/D/1 queue at a load of 0.5, whose waits exceed t with a probability of about
# 0.66 * exp(-1.26 * t / 3 s). The longest of a day's 86,400 waits is 26 s, and the job adds 3 s.
scenario: day-of-long-jobs-has-rare-queues
duration: 24 h
runs: 3
cluster: {brokers: 3}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: t, rate: 1/s, record_size: 1 KiB, keys: {count: 100000}}]
consumers: [{group: g, topics: [t], client: librdkafka, members: 6, processing: {time: 3 s, batch: 1}}]
expect:
  - max(lag.time) > 25 s
  - max(lag.time) < 45 s
