# An application sends 8 MB/s, which gzip shrinks by the stated ratio of 4 to 2 MB/s. A group reads
# the records and forwards them with a ratio of 2, which is 4 MB/s. Each of the three brokers has a
# replica of every partition, so it writes 6 MB/s. Batch headers add less than 10 %.
scenario: compression-ratio
duration: 10 s
warmup: 3 s
drain: 0 s
replications: 6
cluster: {brokers: 3}
topics: [{name: a, partitions: 3, replication_factor: 3}, {name: b, partitions: 3, replication_factor: 3}]
producers:
  - {name: p, topic: a, rate: 8 MB/s, record_size: 8 KB, compression_ratio: 4, config: {compression.type: gzip, linger.ms: 50}}
  - {name: copier, compression_ratio: 2, config: {compression.type: lz4, linger.ms: 50}}
consumers: [{group: copier, topics: [a], members: 1, processing: {time: 0.1 ms}, forward: b}]
expect:
  - p50(disk.write) > 5.7 MB/s
  - p50(disk.write) < 6.6 MB/s
