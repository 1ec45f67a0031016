# The buffer holds 64 batches of one record. The lost broker leads 2 of 6 partitions, and the other 4 wait
# until it is fenced after 7 to 11 s. At 5 records/s, the buffer then holds at most 55 records. The
# requests to the lost leader time out after 30 s, by when 5/s x 30 s / 3 = 50 records wait. The buffer is
# never full, although more than 64 records stall in all.
# model: flow
scenario: buffer-drains-when-a-follower-is-fenced
duration: 100 s
replications: 3
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers:
  - {name: p, topic: t, instances: 1, rate: 5/s, record_size: 10 KiB, keys: {count: 5000}, config: {buffer.memory: 1048576, max.block.ms: 0}}
faults: [{at: 20 s, kind: machine_loss, target: broker 2, duration: 60 s}]
expect:
  - min(produce.stall) > 25 s
  - max(records.lost.buffer) == 0
