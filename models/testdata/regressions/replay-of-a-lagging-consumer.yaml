# Member 1 crashes while it works off a backlog at five times the rate of its partition. The replay
# covers up to 5 s × 5 = 25 s of event time, but only the sessions of that one partition: 100/s × 2 s =
# 200 active ones, and at most 100/s × 25 s / 301 events per session = 8 that start in that time.
# The limits allow 10 % for the sample of sessions. A replay of less than 2 s affects fewer sessions.
# model: flow
scenario: replay-of-a-lagging-consumer
replications: 3
duration: 10 min
cluster: {brokers: 3}
topics: [{name: plays, partitions: 6, replication_factor: 3}]
producers: [{name: player, topic: plays, rate: 600/s, record_size: 500 B, sessions: {length: 10 min, every: 2 s}}]
consumers:
  - {group: history, topics: [plays], members: 6, processing: 2 ms, windows: {session: 10 min},
     config: {max.poll.records: 10, group.protocol: consumer}}
faults:
  - {at: 1 min, kind: slow_downstream, target: member 1 of history, factor: 50, duration: 4 min}
  - {at: 320 s, kind: consumer_crash, target: member 1 of history}
expect:
  - max(windows.wrong) > 180
  - max(windows.wrong) < 230
