# All brokers lose their page cache, which holds the last 20 to 40 s of records (2,000 to 4,000).
# The slow group is 15,000 records behind and has fetched at most 3,600 of them, so it has read none
# of the truncated records. The fast group has read them all.
# model: flow
scenario: truncation-loses-the-consumer-backlog
duration: 10 min
replications: 1
clusters:
  us: {brokers: 3}
topics:
  - {name: t, cluster: us, partitions: 3, replication_factor: 3}
  - {name: u, cluster: us, partitions: 3, replication_factor: 3}
producers:
  - {name: p, topic: t, rate: 100/s, record_size: 1 KiB}
  - {name: q, topic: u, rate: 100/s, record_size: 1 KiB}
consumers:
  - {group: slow, topics: [t], members: 1, processing: {time: 20 ms}}
  - {group: fast, topics: [u], members: 1, processing: {time: 1 ms}}
faults: [{at: 5 min, kind: machine_loss, target: cluster us, duration: 1 min}]
expect:
  - "min(records.lost.acked{producer=p}) >= 2000"
  - "max(records.lost.acked{producer=p}) <= 4000"
  - "min(records.truncated{producer=q}) >= 2000"
  - "max(records.lost.acked{producer=q}) == 0"
