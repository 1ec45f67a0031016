# Question: Are the results of sessions and windows correct?
scenario: sessions-counted-twice
description: A consumer crashes, and the records that it had not committed are counted twice.
# The window state survives the crash, because it is restored from a changelog. The new owner of the
# partitions resumes at the last committed offset, and adds the same records to their sessions again.
# sessions-deduplicated meets the objective.
duration: 70 s
runs: 30
cluster: {brokers: 3, controllers: 3}
topics: [{name: plays, partitions: 6, replication_factor: 3}]
producers:
  - {name: player, topic: plays, instances: 4, rate: 100/s, record_size: 200 B,
     sessions: {length: 20 s, every: 2 s, no_stop: 3 %}}
consumers:
  - {group: history, topics: [plays], members: 3, processing: {time: 1 ms},
     windows: {session: 6 s, grace: 2 s}}
faults: [{at: 19 s, kind: consumer_crash, target: member 1 of history, duration: 10 s}]
objectives: [windows.wrong == 0]
# The crashed consumer has a third of the partitions, and commits every 5 s. It can therefore repeat
# about 100/s / 3 × 5 s = 167 records, each of which spoils at most one result.
expect: [mean(windows.wrong.duplicated) > 0, max(windows.wrong) < 250, max(windows.wrong.lost) == 0]
