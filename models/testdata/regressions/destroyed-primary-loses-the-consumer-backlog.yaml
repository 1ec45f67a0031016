# Each consumer is alone on its topic when the primary cluster is destroyed, and there is no mirror.
# The slow one processes 50 of 100 records/s, so it is 15,000 records behind. It has fetched up to
# 3,600 of them (1 MiB from each of 3 partitions and a poll of 500). The fast one loses nothing.
# model: flow
scenario: destroyed-primary-loses-the-consumer-backlog
duration: 10 min
replications: 1
clusters:
  us: {brokers: 3}
  eu: {brokers: 3}
links: [{between: [us, eu], rtt: 80 ms}]
topics:
  - {name: t, cluster: us, partitions: 3, replication_factor: 3}
  - {name: u, cluster: us, partitions: 3, replication_factor: 3}
  - {name: spare, cluster: eu, partitions: 3, replication_factor: 3}
producers:
  - {name: p, topic: t, rate: 100/s, record_size: 1 KiB, standby: {topic: spare, after: 30 s}}
  - {name: q, topic: u, rate: 100/s, record_size: 1 KiB, standby: {topic: spare, after: 30 s}}
consumers:
  - {group: slow, topics: [t], members: 1, processing: {time: 20 ms}}
  - {group: fast, topics: [u], members: 1, processing: {time: 1 ms}}
faults: [{at: 5 min, kind: machine_loss, target: cluster us}]
expect:
  - "min(records.lost.acked{producer=p}) >= 11400"
  - "max(records.lost.acked{producer=p}) <= 15000"
  - "max(records.lost.acked{producer=q}) == 0"
