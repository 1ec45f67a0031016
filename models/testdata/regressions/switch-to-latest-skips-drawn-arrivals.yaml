# The group is down for 2 s at 100 records/s, and resumes at the end of the log, so it skips 200 records.
# The producer's long runs of small records make the flow model draw the arrivals around the fault.
# model: flow
scenario: switch-to-latest-skips-drawn-arrivals
duration: 1 min
replications: 6
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 100/s, record_size: 200 B}]
consumers: [{group: g, topics: [t], members: 1, processing: 1 ms}]
faults: [{at: 20 s, kind: group_switch, target: members of g, offsets: latest, duration: 2 s}]
expect:
  - records.lost.skipped > 190
  - records.lost.skipped < 210
