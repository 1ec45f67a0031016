# franz-go writes 64 KiB, or 131 records, to one partition in 6.6 s. Their consumer needs 19.7 s, so
# the last one waits for 13 s, although the group is only half busy. Several runs in a row can hit the
# same consumer, but hardly ten.
# model: flow
scenario: runs-without-keys-queue-at-one-member
duration: 10 min
runs: 4
cluster: {brokers: 3}
topics: [{name: t, partitions: 12, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 20/s, client: franz-go, record_size: 500 B}]
consumers: [{group: g, topics: [t], members: 6, processing: {time: 150 ms, distribution: fixed}, config: {max.poll.records: 10}}]
expect:
  - max(lag.time) > 13 s
  - max(lag.time) < 130 s
