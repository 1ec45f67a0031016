# Without a controller, the leader cannot remove its crashed follower from the ISR, so it answers no request in
# time. Five of the buffer's 20 batches are always in flight, and keep their memory after they have expired.
# Each delivery timeout therefore admits 15 x 15 = 225 records instead of 300. Five such cycles expire, which
# is 1,125 records, and the batch model gives 1,040 to 1,160.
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
  - min(records.lost.expired) > 1000
  - max(records.lost.expired) < 1250
  - min(records.lost.buffer) > 750
