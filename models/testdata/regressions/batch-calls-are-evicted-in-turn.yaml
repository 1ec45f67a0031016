# For 5 min, a poll takes 12.5 s, above the limit of 10 s. The members' batch calls are out of phase, so
# some members are always in the group, and it rebalances every 10 s. The batch model has 29 rebalances.
# If all left together, each rebalance would wait for the initial delay, and there would be 16.
# model: flow
scenario: batch-calls-are-evicted-in-turn
duration: 8 min
replications: 6
cluster: {brokers: 3}
topics: [{name: t, partitions: 12, replication_factor: 3}]
producers: [{name: api, topic: t, record_size: 1100 B, rate: 750/s}]
consumers:
  - {group: g, topics: [t], client: librdkafka, members: 6, processing: {time: 5 ms, batch: 500}, config: {enable.auto.commit: false, session.timeout.ms: 10000, max.poll.interval.ms: 10000}}
faults: [{at: 1 min, kind: slow_downstream, target: members of g, factor: 5, duration: 5 min}]
expect:
  - rebalances > 22
  - rebalances < 33
