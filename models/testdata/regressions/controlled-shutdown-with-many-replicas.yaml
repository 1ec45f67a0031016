# The stopping broker applies the leader changes of its 600 replicas one by one, and acknowledges acks=1
# writes to each partition until its turn. Those that arrive after the new leader has stopped fetching
# are lost. The changes take about 0.4 s, and a partition loses records for up to half of that on average:
# at most 400/s x 0.2 s = 80 records. The batch model gives 19 to 56. The upper limit allows for sampling
# noise, because one sampled record stands for 3.
# model: flow
scenario: controlled-shutdown-with-many-replicas
duration: 25 s
replications: 20
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 600, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 2, rate: 1200/s, record_size: 500 B, keys: {count: 50000}, config: {acks: 1}}]
faults: [{at: 10 s, kind: broker_stop, target: broker 2, duration: 5 s}]
expect:
  - mean(records.lost.acked) > 15
  - mean(records.lost.acked) < 120
