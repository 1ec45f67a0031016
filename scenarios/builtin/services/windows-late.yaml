# Question: Are the results of sessions and windows correct?
scenario: windows-late
description: After a leader failover, delayed records miss the grace period although Kafka loses nothing.
# No write is acknowledged for about 10 s, and records wait in the producers. The first instance to
# send its buffer advances stream time by those 10 s. The older records of the others then belong to
# closed windows and are dropped. windows-longer-grace meets the objective.
duration: 70 s
runs: 30
cluster: {brokers: 3, controllers: 3}
topics: [{name: plays, partitions: 6, replication_factor: 3}]
producers:
  - {name: player, topic: plays, instances: 4, rate: 100/s, record_size: 200 B,
     sessions: {length: 20 s, every: 2 s, no_stop: 3 %}}
consumers:
  - {group: history, topics: [plays], members: 3, processing: {time: 1 ms},
     windows: {size: 5 s, grace: 1 s}}
faults: [{at: 20 s, kind: broker_crash, target: broker 1, duration: 30 s}]
objectives: [windows.wrong == 0]
# At most the records of three of the four instances are late: 100/s × 3/4 × 15 s = 1,125.
expect: [mean(windows.wrong.late) > 0, max(records.late) < 1125, max(records.lost.acked) == 0]
