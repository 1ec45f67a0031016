# The group has no consumers for 8 days, and Kafka deletes its offsets after 7 (offsets.retention.minutes). With
# auto.offset.reset=latest, it skips 8 days at 50 records/s, which is 34.56 million records, and those of the few
# seconds in which it joins.
# model: flow
scenario: offsets-expire
duration: 10 d
runs: 2
cluster: {brokers: 3, controllers: 3, zones: [a, b, c], hardware: m7g.xlarge, config: {min.insync.replicas: 2}}
topics: [{name: orders, partitions: 6, replication_factor: 3, config: {retention.ms: 2592000000}}]
producers: [{name: shop, topic: orders, rate: 50/s, record_size: 1 KiB, config: {acks: all}}]
consumers: [{group: billing, topics: [orders], members: 3, processing: 1 ms}]
faults: [{at: 1 d, kind: consumer_stop, target: members of billing, duration: 8 d}]
expect:
  - records.lost.skipped >= 34560000
  - records.lost.skipped < 34561000
  # The reset ends the lag at once, although the group then keeps up without further events.
  - max(lag.drain) < 1 min
