scenario: burst-when-leaders-return
duration: 135 s
runs: 2
cluster: {brokers: 3, controllers: 3, config: {leader.imbalance.check.interval.seconds: 110}}
topics: [{name: t, partitions: 1, replication_factor: 3, assignment: [[1,2,3]]}]
producers: [{name: p, topic: t, record_size: 100 B, rate: {shape: constant, rate: 0.05/s, bursts: [{at: 100 s, factor: 1000000, rise: 1 s, hold: 30 s, decay: 1 s}]}, config: {acks: 1, linger.ms: 5}}]
faults: [{at: 10 s, kind: broker_crash, target: broker 1, duration: 10 s}]

