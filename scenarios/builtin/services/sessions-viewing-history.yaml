# Question: Are the results of sessions and windows correct?
scenario: sessions-viewing-history
description: Six million viewers watch at once, and a consumer crash counts some of their events twice.
# At 200,000 events per second and one event every 30 s, 6 million sessions are active. The flow
# model estimates the results from a sample of them. To see what the fix costs in state, try
#   --set consumers.history.deduplicate=true
duration: 6 h
runs: 6
cluster: {brokers: 12, racks: 3, controllers: 3, hardware: m7g.xlarge}
topics: [{name: plays, partitions: 120, replication_factor: 3}]
producers:
  - {name: player, topic: plays, instances: 20, rate: 200000/s, record_size: 200 B,
     sessions: {length: 40 min, every: 30 s, no_stop: 3 %}}
consumers:
  - {group: history, topics: [plays], members: 40, processing: {time: 0.05 ms},
     windows: {session: 30 min, grace: 1 min}}
faults: [{at: 3 h, kind: consumer_crash, target: member 1 of history, duration: 2 min}]
objectives: [max(windows.wrong) == 0]
# A session has 81 events on average, so 4.3 billion events form 53 million sessions, and 6 million
# more are open at the end. The crashed consumer repeats at most 200,000/s / 40 × 5 s = 25,000 records.
expect: [mean(windows.total) > 57000000, mean(windows.total) < 61000000, mean(windows.wrong) > 0, max(windows.wrong) < 27000]
