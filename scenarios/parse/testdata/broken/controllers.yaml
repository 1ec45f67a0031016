scenario: broken
duration: 1 min
clusters:
  near: {brokers: 3, racks: [east, west, north], controllers: [{rack: wset}, {rak: east}, {rack: [east]}]}
  far: {brokers: 3, controllers: [{rack: east}, {}]}
  none: {brokers: 3, controllers: []}
topics:
  - {name: events, cluster: near, partitions: 4, replication_factor: 3}
