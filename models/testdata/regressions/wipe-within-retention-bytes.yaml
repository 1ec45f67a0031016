# The partition has received 3,000 records of 10 KiB, but retention.bytes keeps between one and two
# segments of 1 MiB, plus one second of traffic until the next check: 102 to 305 records.
# model: batch flow
scenario: wipe-within-retention-bytes
duration: 150 s
runs: 1
cluster: {brokers: 3, controllers: 3, logs: empty, config: {log.retention.check.interval.ms: 1000}}
topics:
  - name: a
    partitions: 1
    replication_factor: 1
    assignment: [[1]]
    config: {retention.bytes: 1048576, segment.bytes: 1048576}
producers:
  - name: p
    topic: a
    rate: {shape: constant, rate: 10/s, bursts: [{at: 100 s, factor: 10, hold: 40 s}]}
    record_size: 10 KiB
consumers: [{group: g, topics: [a], members: 1, processing: 1 ms}]
faults: [{at: 120 s, kind: disk_loss, target: broker 1, duration: 5 s}]
expect:
  - "min(records.truncated) >= 102"
  - "max(records.truncated) <= 305"
