# The throttle is below the traffic, so the replacement never finishes. Each of the 12 partitions
# lacks a replica from 6 h until the end of the run, which is 259,200 s in all.
# The value is a lower bound and passes no upper limit, so TestUnfinishedBrokerReplacementCannotPassTimeObjectives checks it from above.
scenario: unfinished-replacement
duration: 12 h
replications: 1
cluster: {brokers: 3, hardware: m7g.xlarge}
topics: [{name: events, partitions: 12, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 10 MB/s, record_size: 2 KB}]
faults: [{at: 6 h, kind: replace_broker, target: broker 1, duration: 10 min, throttle: 5 MB/s}]
expect:
  - min(under_replicated.time) > 255000 s
