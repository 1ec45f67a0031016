# Question: Are the results of sessions and windows correct?
scenario: sessions-deduplicated
description: With deduplication, a consumer crash leaves all sessions correct, at the cost of more state.
# This is sessions-counted-twice with deduplicate: true. Records are still processed twice, but the
# group stores the ID of each record until its window closes and ignores those that it has seen.
duration: 70 s
runs: 30
cluster: {brokers: 3, controllers: 3}
topics: [{name: plays, partitions: 6, replication_factor: 3}]
producers:
  - {name: player, topic: plays, instances: 4, rate: 100/s, record_size: 200 B,
     sessions: {length: 20 s, every: 2 s, no_stop: 3 %}}
consumers:
  - {group: history, topics: [plays], members: 3, processing: {time: 1 ms},
     windows: {session: 6 s, grace: 2 s}, deduplicate: true}
faults: [{at: 19 s, kind: consumer_crash, target: member 1 of history, duration: 10 s}]
objectives: [windows.wrong == 0]
expect: [mean(records.duplicated.consumed) > 0, max(windows.wrong) == 0, mean(windows.state.deduplication) > 0]
