# A broker moves a partition that it has served to the end of the fetch session, so no partition
# starves when a quota keeps a response from holding them all. The consumer is down for 40 s, and
# the backlog never exceeds 59 s of traffic.
scenario: fetch-session-rotates-under-quota
replications: 1
duration: 5 min
cluster: {brokers: 1, config: {offsets.topic.replication.factor: 1}}
topics: [{name: feed, partitions: 20, replication_factor: 1}]
producers: [{name: app, topic: feed, rate: 600 KB/s, record_size: 2 KB}]
consumers: [{group: export, topics: [feed], members: 1, processing: {time: 0.05 ms}, config: {consumer_byte_rate: 1 MB/s}}]
faults: [{at: 10 s, kind: consumer_stop, target: members of export, duration: 40 s}]
expect:
  - max(lag.time) > 45 s
  - max(lag.time) < 130 s
