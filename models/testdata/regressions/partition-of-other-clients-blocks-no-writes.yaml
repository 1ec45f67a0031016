# The network partition only cuts off a producer of another topic, so it must not change what the crash
# does to t. The crashed broker has a replica of a third of t's partitions. They stall for up to 11 s, and so
# do the few others that share a leader with them. The buffer holds 64 batches of one record, and fills only
# if more than 64 / (8/s x 11 s) = 73 % of the records stall. It would fill in every run if all of them did.
# model: flow
scenario: partition-of-other-clients-blocks-no-writes
duration: 80 s
replications: 3
cluster: {brokers: 9, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics:
  - {name: t, partitions: 9, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: u, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: p, topic: t, instances: 1, rate: 8/s, record_size: 10 KiB, keys: {count: 5000}, config: {buffer.memory: 1048576, max.block.ms: 0}}
  - {name: other, topic: u, instances: 1, rate: 1/s, record_size: 100 B}
faults:
  - {at: 20 s, kind: broker_crash, target: follower of t-0, duration: 30 s}
  - {at: 40 s, kind: partition, between: [[producer other], [rack 1, rack 2, rack 3]], duration: 10 s}
expect:
  - min(produce.stall{topic=t}) > 6 s
  - max(records.lost.buffer) == 0
