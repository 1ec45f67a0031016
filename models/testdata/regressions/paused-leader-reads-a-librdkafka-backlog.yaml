# The paused broker leads 4 of 12 partitions, so 80/s x 60 s / 3 = 1,600 records (16 MB) wait for it. When it
# resumes, it acknowledges most of them before it learns that it was replaced. A sample with more bytes
# per connection than the scenario loses a much smaller share. The batch model gives 603 to 1,521.
# model: flow
scenario: paused-leader-reads-a-librdkafka-backlog
duration: 100 s
replications: 6
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 12, replication_factor: 2}]
producers:
  - {name: p, topic: t, client: librdkafka, instances: 1, rate: 80/s, record_size: 10 KiB, keys: {count: 5000}, config: {acks: 1, linger.ms: 100}}
faults: [{at: 20 s, kind: broker_pause, target: broker 2, duration: 60 s}]
expect:
  - mean(records.lost.acked) > 800
  - max(records.lost.acked) < 1800
