# The buffer is full a few seconds into the stall of about 155 s. It admits new records only when the first
# ones expire after 120 s, so the backlog is about 35 s old at the end.
# model: flow
scenario: full-buffer-makes-the-backlog-younger
duration: 200 s
runs: 3
cluster: {brokers: 3, racks: 3}
topics: [{name: t0, partitions: 6, replication_factor: 1}]
producers:
  - {name: p, topic: t0, rate: 40/s, client: java, record_size: 10 KiB, keys: {count: 5000}, config: {buffer.memory: 1048576, max.block.ms: 0}}
consumers: [{group: g0, topics: [t0], client: java, members: 3, processing: {time: 20 ms}}]
faults: [{at: 10 s, kind: broker_crash, target: broker 1, duration: 150 s}]
expect:
  - max(lag.time) < 50 s
  - max(lag.time) > 25 s
