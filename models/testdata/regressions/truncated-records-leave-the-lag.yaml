# The group processes 25 of 40 records/s, so it is 4,500 records behind when the disks are lost. These
# records are gone. Another 300 s of load and the outage of about 20 s build up 15 × 300 + 25 × 20 =
# 5,000 records of lag. The flow model kept the lost records in the lag, which then peaked at 9,000.
# model: flow
scenario: truncated-records-leave-the-lag
duration: 10 min
drain: 20 min
runs: 6
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m7g.xlarge, logs: empty}
topics: [{name: events, partitions: 3, replication_factor: 1}]
producers: [{name: app, topic: events, rate: 40/s, record_size: 50 KB, keys: {count: 10000}}]
consumers:
  - {group: slow, topics: [events], members: 3, processing: {time: 120 ms}, config: {max.poll.records: 10, auto.offset.reset: earliest}}
faults: [{at: 5 min, kind: disk_loss, target: each, duration: 10 s}]
expect:
  - max(lag.records) > 4500
  - max(lag.records) < 5500
  - records.lost.acked > 4200
  - records.lost.acked < 4700
