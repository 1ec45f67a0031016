# The stopping broker gives up its 600 partitions one by one, over T = 1.8 s. The producer sends it 1,200
# records/s, so its first request is rejected after about sqrt(2 T / 1,200/s) = 0.055 s. The metadata refresh
# then moves all partitions, so about 66 records are lost. The wait is random, and the limit allows for four
# times that. In a sample with four partitions, the first one is given up after T / 5, which loses 430 records.
# model: flow
scenario: first-rejection-ends-the-losses-of-a-shutdown
duration: 6 s
warmup: 1 s
replications: 4
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: i3en.2xlarge}
topics: [{name: t, partitions: 1800, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 3600/s, record_size: 1 KiB, keys: {count: 50000}, config: {acks: 1}}]
faults: [{at: 3 s, kind: broker_stop, target: broker 2, duration: 5 s}]
expect:
  - max(records.lost.acked) > 20
  - max(records.lost.acked) < 264
