# model: flow
# The second replica is paused before the first resumes, so writes stall twice in a row for 160 s in all.
# Records expire after 30 s in the producer, and reconnecting takes a few more seconds.
scenario: stalls-in-a-row-expire-their-records
duration: 200 s
runs: 6
cluster: {brokers: 3, controllers: 3}
topics: [{name: orders, partitions: 1, replication_factor: 2, assignment: [[1, 2]]}]
producers:
  - {name: app, topic: orders, rate: 8/s, instances: 4, record_size: 500 B, keys: {count: 1000}, config: {acks: 1, linger.ms: 100, request.timeout.ms: 15000, delivery.timeout.ms: 30000}}
consumers: [{group: billing, topics: [orders], members: 1, processing: {time: 45 ms, batch: 1}}]
faults:
  - {at: 10 s, kind: broker_pause, target: broker 1, duration: 20 s}
  - {at: 20 s, kind: broker_pause, target: broker 2, duration: 150 s}
expect:
  - max(lag.time) > 20 s
  - max(lag.time) < 60 s
