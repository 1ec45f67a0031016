# Under a quota of 1 MB/s a response holds 10 MB, which is nine and a half partitions, and is sent
# only every 20 s. The fetch session rotates, so every partition is read every 40 s. The same two
# partitions always come last and get 280 of the 600 records that arrive in that time, so they are
# 40 s + 53 % of 300 s = 200 s behind at the end, give or take one round. Without the rotation the
# lag is 300 s. Kafka 4.3.1 with a Java consumer returned the same responses and lagged by 177 s in
# one run.
scenario: fetch-session-rotates-under-quota
replications: 1
duration: 5 min
cluster: {brokers: 1, config: {offsets.topic.replication.factor: 1}}
topics: [{name: feed, partitions: 20, replication_factor: 1}]
producers: [{name: app, topic: feed, rate: 600 KB/s, record_size: 2 KB}]
consumers: [{group: export, topics: [feed], members: 1, processing: {time: 0.05 ms}, config: {consumer_byte_rate: 1 MB/s}}]
faults: [{at: 10 s, kind: consumer_stop, target: members of export, duration: 40 s}]
expect:
  - max(lag.time) > 160 s
  - max(lag.time) < 240 s
