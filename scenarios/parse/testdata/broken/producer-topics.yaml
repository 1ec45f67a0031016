scenario: producer-topics
duration: 1 min
clusters: {here: {brokers: 1}, there: {brokers: 1}}
topics:
  - {name: plays, cluster: here, partitions: 1, replication_factor: 1}
  - {name: copies, cluster: there, partitions: 1, replication_factor: 1}
producers:
  - {name: neither, rate: 1/s, record_size: 1 KiB}
  - {name: both, topic: plays, topics: [plays], rate: 1/s, record_size: 1 KiB}
  - {name: none, topics: [], rate: 1/s, record_size: 1 KiB}
  - {name: twice, topics: [plays, plays], rate: 1/s, record_size: 1 KiB}
  - {name: far, topics: [plays, copies], rate: 1/s, record_size: 1 KiB}
  - {name: typed, topics: [playz], rate: 1/s, record_size: 1 KiB}
  - {name: one, topics: plays, rate: 1/s, record_size: 1 KiB}
