# model: batch
# The producer closes its connections when their requests time out after 15 s. TCP would retransmit
# those requests 107 s after they were sent, but the kernel discards a closed socket after 102 s. Each
# record is therefore appended once, at most 60 s and one SYN interval of 8 s after it was sent.
scenario: closed-socket-is-discarded
duration: 130 s
runs: 6
cluster: {brokers: 3}
topics: [{name: orders, partitions: 3, replication_factor: 3}]
producers:
  - {name: app, topic: orders, rate: 10/s, record_size: 1 KB, keys: {count: 1000}, config: {acks: 1, request.timeout.ms: 15000}}
consumers: [{group: billing, topics: [orders], members: 3, processing: {time: 50 ms, batch: 1}}]
faults: [{at: 10 s, kind: partition, between: [[producer app], [broker 1, broker 2, broker 3]], duration: 60 s}]
expect:
  - max(records.duplicated.produced) == 0
  - max(lag.time) > 55 s
  - max(lag.time) < 75 s
