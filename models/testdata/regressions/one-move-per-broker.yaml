# model: batch
# Broker 1 leads two partitions that move to brokers 2 and 3. Each holds 30 s of 1 MB/s. With one
# move per broker, only the moving partition counts against the leader's throttle, so the first move
# gains 3 - 1 MB/s and takes 15 s. The second then holds 45 MB and takes 22.5 s. Without the limit,
# both gain 0.5 MB/s and take 60 s. The throttle's window of 11 s shifts each move by a few seconds.
scenario: one-move-per-broker
duration: 100 s
replications: 2
cluster: {brokers: 3, hardware: m7g.xlarge, logs: empty}
topics: [{name: events, assignment: [[1], [1]]}]
producers: [{name: app, topic: events, rate: 2 MB/s, record_size: 40 KB}]
faults: [{at: 30 s, kind: reassign, to: [2, 3], throttle: 3 MB/s, moves_per_broker: 1}]
expect:
  - min(reassign.time) > 30 s
  - max(reassign.time) < 48 s
