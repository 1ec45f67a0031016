# A leader's machine fails while Java producers use acks=all.
#
# Fault: from 6 s on, all packets to and from the leader of events-0 are dropped.
# Kafka: new leaders are elected after 7.0 to 10.1 s. No connection is closed, so clients refresh
# their metadata only after request.timeout.ms (30 s by default, 15 s here to keep the run
# short).
# Expected: produce.stall is just over request.timeout.ms, rather than leader.failover.
scenario: java-machine-gone-acks-all
description: A leader's machine fails. Java clients wait for request.timeout.ms, and lose nothing.
duration: 26 s
drain: 30 s
warmup: 4 s
replications: 40
seed: 1

cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container, config: {auto.leader.rebalance.enable: false}}
topics:
  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
producers:
  - {name: playback, topic: events, instances: 2, rate: 200/s, record_size: 512 B, keys: {count: 10000, skew: 0}, config: {acks: all, request.timeout.ms: 15000}}
consumers:
  - {group: readers, topics: [events], members: 1, processing: {time: 0.05 ms}, config: {request.timeout.ms: 15000}}
faults:
  - {at: 6 s, kind: network_loss, loss: 100 %, target: leader of events-0}
objectives:
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - records.lost.expired == 0
  - min(produce.stall) > 14.5 s
  - max(produce.stall) < 18 s
