# model: flow
# Only topic b is on the broker that is down for 5 min. Its records of the first 3 min wait longer than
# delivery.timeout.ms (2 min): 180 s * 50/s = 9,000. The buffer never fills, so topic a loses nothing.
scenario: only-the-stalled-topic-expires
duration: 10 min
runs: 2
cluster: {brokers: 3}
topics:
  - {name: a, partitions: 1, replication_factor: 1, assignment: [[1]]}
  - {name: b, partitions: 1, replication_factor: 1, assignment: [[2]]}
producers: [{name: app, topics: [a, b], rate: 100/s, record_size: 100 B}]
faults: [{at: 1 min, kind: broker_crash, target: broker 2, duration: 5 min}]
expect:
  - records.lost.expired{topic=a} == 0
  - records.delivered{topic=a} == 30000
  - records.lost.expired{topic=b} > 8500
  - records.lost.expired{topic=b} < 10500
