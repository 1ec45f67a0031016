# model: flow
# Each of 60 instances waits for linger.ms (50 ms) and a few milliseconds more, so together they send
# just under 1,200 records/s. With two of three brokers down for 10 min, nothing is acknowledged and
# each instance loses one record per delivery.timeout.ms (2 min): 60 x 5 = 300. The producer is idle
# for 1/18 of the run, which leaves at most 1,133 records/s.
scenario: after-ack-flow
duration: 3 h
replications: 2
cluster: {brokers: 3, controllers: 3}
topics: [{name: t, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers:
  - {name: p, topic: t, arrivals: after_ack, instances: 60, record_size: 16 KB, keys: {count: 10000}, config: {linger.ms: 50, batch.size: 65536}}
faults:
  - {at: 1 h, kind: broker_crash, target: broker 1, duration: 10 min}
  - {at: 1 h, kind: broker_crash, target: broker 2, duration: 10 min}
expect:
  - produce.rate > 1020
  - produce.rate < 1134
  - records.lost.expired >= 240
  - records.lost.expired <= 300
  - records.lost.buffer == 0
