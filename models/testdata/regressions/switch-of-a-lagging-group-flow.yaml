# model: flow
# The group has committed about 31,200 of 40,000 records when it switches. The last offset sync that
# MirrorMaker 2 keeps below that offset is at 25,856, so about 5,350 records are processed twice.
# The range allows for one poll of 500 records in either direction.
scenario: switch-of-a-lagging-group-flow
duration: 6 min
drain: 3 min
replications: 2
cluster: {brokers: 3}
topics: [{name: events, partitions: 1, replication_factor: 3}]
producers: [{name: apps, topic: events, rate: {shape: steps, steps: [{at: 0 s, rate: 1000/s}, {at: 40 s, rate: 0/s}]}, record_size: 100 B}]
consumers: [{group: readers, topics: [events], members: 1, processing: {time: 2 ms}}]
faults: [{at: 62 s, kind: group_switch, target: members of readers, offsets: translated, duration: 2 min}]
expect:
  - min(records.duplicated.consumed) > 4850
  - max(records.duplicated.consumed) < 5850
  - records.lost.skipped == 0
