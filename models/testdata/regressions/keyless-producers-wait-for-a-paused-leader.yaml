# Each instance chooses the paused broker about every 10 s, so after a minute all of them are connected to
# it. They wait for request.timeout.ms (30 s), and not for the connection setup timeout (10 s). The batch
# model gives 30 s.
# model: flow
scenario: keyless-producers-wait-for-a-paused-leader
duration: 130 s
replications: 4
cluster: {brokers: 3, racks: 3, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 8, rate: 80/s, record_size: 500 B, keys: none, config: {acks: 1, linger.ms: 20}}]
faults: [{at: 60 s, kind: broker_pause, target: broker 1, duration: 60 s}]
expect:
  - mean(produce.stall) > 24 s
  - max(produce.stall) < 32 s
