scenario: counts
duration: 1 min
cluster: {brokers: 3}
topics:
  - {name: events-*, count: 30, partitions: 1, replication_factor: 4}
  - {name: plain, count: 30, partitions: 1, replication_factor: 1}
  - {name: star-*, partitions: 1, replication_factor: 1}
  - {name: a-*-b-*, count: 3, partitions: 1, replication_factor: 1}
  - {name: events-7, partitions: 1, replication_factor: 1}
  - {name: none-*, count: 0, partitions: 1, replication_factor: 1}
producers:
  - {name: p-*, count: 40, topic: events-*, rate: 1/s, record_size: 1 KiB}
  - {name: q-*, count: 30, topic: events-*, rate: 1/s, record_size: 1 KiB, config: {acks: 2}}
  - {name: alone, topic: events-*, rate: 1/s, record_size: 1 KiB}
  - {name: follows, topics: [plain-*, star-*, none-*], rate: 1/s, record_size: 1 KiB}
consumers:
  - {group: g-*, count: 3, topics: [event-*], processing: {time: 1 ms}}
