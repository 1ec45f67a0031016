# Broker 1 is fenced during its pause, and resumes at 30 s while the controller quorum is lost. When
# the quorum returns at 40 s, the broker fetches the metadata that it missed and rejoins the ISR.
# The partition is under-replicated from the fencing (12 to 15 s) until a controller has started and
# the broker has reconnected, which takes at most 30 s (socket.connection.setup.timeout.max.ms).
# model: batch
scenario: broker-resumes-without-a-controller
duration: 120 s
replications: 2
cluster: {brokers: 3, controllers: 3, hardware: m7g.xlarge}
topics:
  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]]}
producers:
  - {name: app, topic: events, rate: 10/s, record_size: 1 KB}
faults:
  - {at: 5 s, kind: broker_pause, target: broker 1, duration: 25 s}
  - {at: 20 s, kind: controller_crash, target: controller 101, duration: 20 s}
  - {at: 20 s, kind: controller_crash, target: controller 102, duration: 20 s}
expect:
  - under_replicated.time > 25 s
  - under_replicated.time < 65 s
