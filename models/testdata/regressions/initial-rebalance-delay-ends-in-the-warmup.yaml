# Two members wait twice for the initial rebalance delay of 40 s, of which 10 s pass before the run. They
# start at the end of the log at 70 s, so they skip 7,000 records and have no lag after the warm-up.
# model: flow
scenario: initial-rebalance-delay-ends-in-the-warmup
duration: 3 min
warmup: 90 s
replications: 6
cluster: {brokers: 3, config: {group.initial.rebalance.delay.ms: 40000}}
topics: [{name: t, partitions: 4, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 100/s, record_size: 1 KB}]
consumers: [{group: g, topics: [t], members: 2, processing: 1 ms}]
expect:
  - max(lag.time) < 100 ms
  - records.lost.skipped > 6900
  - records.lost.skipped < 7100
