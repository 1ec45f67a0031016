scenaro: broken
scenario: broken
duration: 1 min
clutser: {brokers: 3}
cluster:
  brokers: 3
  contollers: 1
  zookeeper: 3
topics:
  - {name: events, partition: 12, partitions: 12, replicationFactor: 3, replication_factor: 3}
producers:
  - name: playback
    topic: events
    rates: 2000/s
    rate: 2000/s
    record-size: 1 KiB
    record_size: 1 KiB
    acks: all
consumers:
  - group.id: billing
    topics: [events]
    members: 2
    processing: {time: 1 ms}
    acks: all
