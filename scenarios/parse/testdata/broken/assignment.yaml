scenario: broken
duration: 1 min
cluster: {brokers: 3}
topics:
  - {name: a, partitions: 3, assignment: [[1, 2], [2, 3]]}
  - {name: b, assignment: [[1, 2, 4], [1, 1, 2], [1, 2]]}
  - {name: c, assignment: []}
  - {name: d, assignment: [1, 2, 3]}
  - {name: e, replication_factor: 2, assignment: [[1, 2, 3]]}
  - {name: f, partitions: 3}
  - {name: g, replication_factor: 3}
