# The buffer holds 64 batches of one record. The unreachable broker leads a third of the partitions, which
# would fill it in 64 / (40/s / 3) = 5 s. The adaptive partitioner hardly avoids queues of at most 8 batches,
# so it takes at most 15 s. All later records are dropped until the partition heals, less max.block.ms:
# 40/s x 44 to 56 s = 1,760 to 2,240.
# model: flow
scenario: keyless-records-fill-a-small-buffer-early
duration: 100 s
replications: 3
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 24, replication_factor: 3}]
producers:
  - {name: p, topic: t, instances: 1, rate: 40/s, record_size: 10 KiB, keys: none, config: {buffer.memory: 1048576, max.block.ms: 1000}}
faults: [{at: 20 s, kind: partition, between: [[broker 1], [clients]], duration: 60 s}]
expect:
  - min(records.lost.buffer) > 1760
  - max(records.lost.buffer) < 2240
