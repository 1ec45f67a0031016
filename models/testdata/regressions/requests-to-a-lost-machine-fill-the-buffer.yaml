# The only leader's machine is lost without closing its connections. The next five requests get no response,
# and each holds about one record in a batch of 16 KiB. The other 5 batches of the buffer hold 15 records
# each, so only 80 of the 200 records of the first 5 s fit, instead of 150.
# model: flow
scenario: requests-to-a-lost-machine-fill-the-buffer
duration: 15 s
replications: 2
cluster: {brokers: 1, controllers: 3, hardware: m6i.2xlarge}
topics: [{name: events, partitions: 1, replication_factor: 1, config: {min.insync.replicas: 1}}]
producers:
  - {name: app, topic: events, rate: 40/s, record_size: 1 KiB, config: {buffer.memory: 163840, max.block.ms: 0}}
faults: [{at: 10 s, kind: machine_loss, target: broker 1, duration: 20 s}]
expect:
  - min(records.lost.buffer) > 95
  - max(records.lost.buffer) < 140
