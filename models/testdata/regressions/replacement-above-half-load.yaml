# A replaced broker catches up at the bandwidth that the load leaves: 10 min + 520 GB / (131 - 70 MB/s)
# is 2.5 h. The assignment divides the leaders evenly between the other two brokers. Where one of them
# leads 7 of the 12 partitions, reading from its disk is the limit, and the replacement takes 3.6 h.
scenario: replacement-above-half-load
duration: 24 h
replications: 1
cluster: {brokers: 3, hardware: m7g.xlarge}
topics:
  - name: events
    partitions: 12
    replication_factor: 3
    config: {retention.ms: 7200000}
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1],
                 [1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1]]
producers: [{name: app, topic: events, rate: 70 MB/s, record_size: 10 KB}]
faults: [{at: 4 h, kind: replace_broker, target: broker 1, duration: 10 min}]
expect:
  - min(reassign.time) > 2.2 h
  - max(reassign.time) < 3.4 h
