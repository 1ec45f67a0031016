# model: flow
# Each broker allows 1 MB/s of the producer's 4 MB/s. The six brokers of the first cluster carry all
# of it. The three of the second carry 3 MB/s, so 1,000 records/s are lost during the evacuation of
# 1 h, less the 63,000 or so that the client holds.
scenario: quota-with-evacuation-flow
duration: 3 h
replications: 2
clusters:
  main: {brokers: 6}
  other: {brokers: 3}
topics:
  - {name: t, cluster: main, partitions: 6, replication_factor: 3}
  - {name: t, cluster: other, partitions: 6, replication_factor: 3}
producers:
  - {name: p, topic: t, cluster: main, rate: 4000/s, record_size: 1 KB, config: {producer_byte_rate: 1 MB/s, max.block.ms: 5000}}
faults: [{at: 1 h, kind: evacuation, target: cluster main, to: cluster other, duration: 1 h}]
expect:
  - records.lost.buffer > 3500000
  - records.lost.buffer < 3600000
