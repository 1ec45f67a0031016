# The crashed broker is only a follower, so the leader appends a request that waits until the broker is fenced. That
# takes 7 to 9 s: the session timeout, less the time since the last heartbeat. The producer crashes meanwhile and sends
# nothing more, so only these appended records are late. The consumer is too fast for a lag measurement to see them.
# model: flow
# long: batch
scenario: crashed-producer-leaves-appended-records
duration: 60 s
runs: 4
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]]}]
producers: [{name: p, topic: t, instances: 1, rate: 50/s, record_size: 100 B, config: {acks: all}}]
consumers: [{group: g, topics: [t], members: 1, processing: 10 us}]
faults:
  - {at: 20 s, kind: broker_crash, target: broker 3}
  - {at: 22 s, kind: producer_crash, target: producer p, duration: 30 s}
expect:
  - max(delivery.latency) > 7 s
  - max(delivery.latency) < 11 s
