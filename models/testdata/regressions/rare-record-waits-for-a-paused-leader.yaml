# model: flow
# Each of the two partitions on the paused broker gets a record within the first 30 s with a probability of 39 %.
# The producer sends it to the old leader, and waits for the whole request timeout of 30 s. Its job adds 6 s.
# Without such a record, a peak of 33 s takes six jobs in a row at a load of 10 %.
scenario: rare-record-waits-for-a-paused-leader
duration: 5 min
runs: 12
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: t, rate: 0.1/s, record_size: 500 B, keys: {count: 5000}}]
consumers: [{group: g, topics: [t], members: 6, processing: {time: 6 s, batch: 1}}]
faults: [{at: 100 s, kind: broker_pause, target: broker 3, duration: 60 s}]
expect:
  - max(lag.time) > 33 s
  - max(lag.time) < 60 s
