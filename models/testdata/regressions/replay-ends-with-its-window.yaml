# The consumer crashes at the end of a window. It has processed no event of the next one, so the
# window is still in the store, and deduplication recognizes every record that is processed again.
# model: flow
scenario: replay-ends-with-its-window
replications: 1
duration: 3 h
cluster: {brokers: 3}
topics: [{name: plays, partitions: 6, replication_factor: 3}]
producers: [{name: player, topic: plays, rate: 600/s, record_size: 500 B, sessions: {length: 30 min, every: 20 s}}]
consumers:
  - {group: history, topics: [plays], members: 3, framework: streams, processing: 0.1 ms, windows: {size: 1 min}, deduplicate: true}
faults: [{at: 2 h, kind: consumer_crash, target: member 1 of history}]
expect:
  - min(records.duplicated.consumed) > 0
  - max(windows.wrong) == 0
