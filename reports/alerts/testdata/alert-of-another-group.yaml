# The alert of the group big is pending before the fault in the group small, and also fires without it.
# It is a false alarm, and the objective fails.
scenario: other-group
duration: 10 min
alerts: [alert-of-another-group.rules.yaml]
cluster: {brokers: 3, hardware: m6i.xlarge}
topics: [{name: a, partitions: 12, replication_factor: 3}, {name: b, partitions: 6, replication_factor: 3}]
producers: [{name: pa, topic: a, rate: 50000/s, record_size: 200 B}, {name: pb, topic: b, rate: 100/s, record_size: 1 KB}]
consumers:
  - {group: big, topics: [a], members: 12, processing: {time: 0.1 ms}, framework: streams}
  - {group: small, topics: [b], members: 3, processing: {time: 1 ms}}
faults: [{at: 2 min, kind: consumer_pause, target: member 1 of small}]
objectives: ["alert(Lag) < 5 min"]
