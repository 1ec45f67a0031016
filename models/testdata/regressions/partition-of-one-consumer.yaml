# A network partition between one consumer and the brokers does not affect the producer. The
# consumer's partition is reassigned after one session timeout of 45 s.
scenario: partition-of-one-consumer
replications: 1
duration: 4 min
cluster: {brokers: 3}
topics: [{name: events, partitions: 3, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 100/s, record_size: 1 KB}]
consumers: [{group: readers, topics: [events], members: 3, processing: {time: 0.1 ms}}]
faults: [{at: 20 s, kind: partition, between: [[member 1 of readers], [broker 1, broker 2, broker 3]], duration: 3 min}]
expect:
  - records.lost.expired == 0
  - max(produce.stall) < 1 s
  - max(lag.time) > 40 s
  - max(lag.time) < 60 s
