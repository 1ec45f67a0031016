# A broker moves a partition that it has served to the end of the fetch session, so no partition
# starves when a response cannot hold them all. The consumer is down for 40 s. It then reads at its
# quota, which is more than arrives, and a round through the 20 partitions takes 20 s. With 3 s for
# the rebalance, the lag peaks at about 60 s.
scenario: fetch-session-rotates-small-responses
replications: 1
duration: 5 min
cluster: {brokers: 1, config: {offsets.topic.replication.factor: 1}}
topics: [{name: feed, partitions: 20, replication_factor: 1}]
producers: [{name: app, topic: feed, rate: 600 KB/s, record_size: 2 KB}]
consumers: [{group: export, topics: [feed], members: 1, processing: {time: 0.05 ms}, config: {consumer_byte_rate: 1 MB/s, fetch.max.bytes: 1048576}}]
faults: [{at: 10 s, kind: consumer_stop, target: members of export, duration: 40 s}]
expect:
  - max(lag.time) > 45 s
  - max(lag.time) < 70 s
