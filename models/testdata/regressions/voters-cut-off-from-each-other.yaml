# Voters 1 and 2 cannot reach each other, so the quorum needs voter 3. While that is down, no controller is
# active, and the partition that broker 3 leads has no successor for those 60 s.
# model: batch flow
scenario: voters-cut-off-from-each-other
duration: 100 s
runs: 3
cluster: {brokers: 3, controllers: 0}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: app, topic: t, rate: 10/s, record_size: 100 B, keys: {count: 100}, config: {acks: 1}}]
faults:
  - {at: 10 s, kind: partition, between: [[broker 1], [broker 2]], duration: 80 s}
  - {at: 10.5 s, kind: broker_crash, target: broker 3, duration: 60 s}
expect:
  - min(produce.stall) > 55 s
