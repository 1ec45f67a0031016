# model: flow
# One of four partitions accepts no writes for 10 min. Its 100 records/s fill the buffer of 4,000 records in
# 40 s. They expire after 60 s and make room, so all 400 records/s are dropped for 20 s of every minute:
# 10 x 20 s x 400/s = 80,000 records. The stalled records of the other 40 s expire, except in the last
# minute: 9 x 4,000 = 36,000. The limits allow for one cycle more or less, and for uneven keys.
scenario: full-buffer-admits-records-in-each-delivery-timeout
duration: 12 min
runs: 1
cluster: {brokers: 4, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: events, partitions: 4, replication_factor: 1, config: {min.insync.replicas: 1}}]
producers:
  - name: app
    topic: events
    rate: 400/s
    record_size: 1000 B
    keys: {count: 100000}
    config: {batch.size: 1000, buffer.memory: 4000000, delivery.timeout.ms: 60000, max.block.ms: 0}
faults: [{at: 30 s, kind: broker_crash, target: leader of events-0, duration: 10 min}]
expect:
  - min(records.lost.buffer) > 70000
  - max(records.lost.buffer) < 90000
  - min(records.lost.expired) > 31000
  - max(records.lost.expired) < 41000
