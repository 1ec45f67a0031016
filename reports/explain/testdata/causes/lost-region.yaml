# The primary region is lost at 100 s. Both groups fail over, and settle then lags for longer than the mirror ever does.
scenario: lost-region
duration: 200 s
clusters: {east: {brokers: 3}, west: {brokers: 3}}
links: [{between: [east, west], rtt: 25 ms}]
topics:
  - {name: in, cluster: east, partitions: 2, replication_factor: 3}
  - {name: in, cluster: west, partitions: 2, replication_factor: 3}
  - {name: out, cluster: east, partitions: 2, replication_factor: 3}
  - {name: out, cluster: west, partitions: 2, replication_factor: 3}
producers:
  - {name: relay, source: outbox, topic: in, cluster: east, location: east, rate: 100/s, record_size: 100 B, standby: {topic: in, after: 20 s}}
consumers:
  - {group: settle, cluster: east, topics: [in], members: 1, processing: 0.1 ms, forward: {topic: out, cluster: east}}
  - {group: mm2, cluster: east, topics: [out], framework: connect, members: 1, processing: 0.02 ms, forward: {topic: out, cluster: west}}
  - {group: ledger, cluster: east, topics: [out], members: 1, processing: 0.1 ms}
faults:
  - {at: 100 s, kind: machine_loss, target: cluster east}
  - {at: 100 s, kind: group_switch, target: members of settle, offsets: earliest, duration: 40 s}
  - {at: 100 s, kind: group_switch, target: members of ledger, offsets: translated, every: 1 s, duration: 55 s}
