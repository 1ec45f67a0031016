# The buffer holds 256 batches of 16 records, and fills in 41 s. They expire after 120 s and make room
# for the next 4,096. Four fills expire in an outage of 10 min, plus 100 records for each second that the
# brokers need to recover (at most 15). The other losses are dropped: 100/s x 10 min, less five fills.
# The batch model gives 16,896 expired and 39,741 dropped records.
# model: flow
scenario: full-buffer-refills-as-records-expire
duration: 12 min
drain: 3 min
replications: 1
cluster: {brokers: 3, controllers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 1, rate: 100/s, record_size: 1000 B, config: {buffer.memory: 4194304, max.block.ms: 0}}]
faults: [{at: 1 min, kind: broker_crash, target: each, duration: 10 min}]
expect:
  - min(records.lost.expired) >= 16384
  - max(records.lost.expired) < 17900
  - min(records.lost.buffer) > 39000
  - max(records.lost.buffer) < 40000
