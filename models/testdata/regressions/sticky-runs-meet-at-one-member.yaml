# model: flow
# Each instance sends 5 records/s to one partition for 26 s (64 KiB), and a member processes 13 records/s. One
# run does not queue. Four of the eight instances choose the same member 18 % of the time. Its backlog then
# grows by 7 records/s, which is a wait of 7 s after half a run.
scenario: sticky-runs-meet-at-one-member
duration: 7 min
runs: 6
cluster: {brokers: 3}
topics: [{name: t, partitions: 24, replication_factor: 3}]
producers: [{name: app, topic: t, rate: 40/s, client: franz-go, instances: 8, record_size: 500 B}]
consumers: [{group: g, topics: [t], members: 6, processing: 75 ms}]
expect:
  - max(lag.time) > 14 s
  - max(lag.time) < 2 min
