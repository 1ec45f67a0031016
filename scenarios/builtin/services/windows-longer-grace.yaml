# Question: Are the results of sessions and windows correct?
scenario: windows-longer-grace
description: A grace period that outlasts a leader failover keeps all windows correct, but delays them.
# This is windows-late with a grace period of 15 s. Every result is final 14 s later, with or without
# a fault.
duration: 70 s
runs: 30
cluster: {brokers: 3, controllers: 3}
topics: [{name: plays, partitions: 6, replication_factor: 3}]
producers:
  - {name: player, topic: plays, instances: 4, rate: 100/s, record_size: 200 B,
     sessions: {length: 20 s, every: 2 s, no_stop: 3 %}}
consumers:
  - {group: history, topics: [plays], members: 3, processing: {time: 1 ms},
     windows: {size: 5 s, grace: 15 s}}
faults: [{at: 20 s, kind: broker_crash, target: broker 1, duration: 30 s}]
objectives: [windows.wrong == 0]
expect: [max(records.late) == 0, max(windows.wrong) == 0, p50(windows.delay) > 14 s]
