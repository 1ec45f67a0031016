# Without a controller, the leader cannot remove its crashed follower from the ISR, so it answers no request in
# time. Up to five of the buffer's 20 batches are in flight, and keep their memory after they have expired.
# Of the 400 records of each delivery timeout, as few as 15 x 15 = 225 therefore fit instead of 300. Six
# cycles drop up to 1,050 records instead of 600, and the batch model drops 800 to 980.
# model: flow
scenario: expired-batches-in-flight-keep-their-memory
duration: 70 s
replications: 2
cluster: {brokers: 2, controllers: 1, hardware: m6i.2xlarge}
topics: [{name: events, partitions: 1, replication_factor: 2, config: {min.insync.replicas: 1}}]
producers:
  - name: app
    topic: events
    rate: 40/s
    record_size: 1 KiB
    config: {buffer.memory: 327680, max.block.ms: 0, request.timeout.ms: 5000, delivery.timeout.ms: 10000}
faults:
  - {at: 5 s, kind: controller_crash, target: controller 101, duration: 70 s}
  - {at: 10 s, kind: broker_crash, target: follower of events-0, duration: 70 s}
expect:
  - min(records.lost.buffer) > 750
  - max(records.lost.buffer) < 1100
