# The consumer processes 50 of 100 records/s, so it is 15,000 records behind when all disks are lost.
# It still processes what it has fetched: up to 1 MiB from each of 3 partitions and a poll of 500,
# which is about 3,600 records. The rest is lost. The batch model loses 12,268 records.
# model: flow
scenario: destroyed-cluster-loses-the-consumer-backlog
duration: 10 min
replications: 1
clusters:
  us: {brokers: 3}
topics: [{name: t, cluster: us, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 100/s, record_size: 1 KiB}]
consumers: [{group: g, topics: [t], members: 1, processing: {time: 20 ms}}]
faults: [{at: 5 min, kind: disk_loss, target: cluster us}]
expect:
  - min(records.lost.acked) >= 11400
  - max(records.lost.acked) <= 15000
  - min(records.delivered) >= 15000
  - max(records.delivered) <= 18600
