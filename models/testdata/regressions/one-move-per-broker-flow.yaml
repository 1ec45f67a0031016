# Broker 1 leads two partitions that move to brokers 2 and 3. Each holds 24 h of 1 MB/s, 86.4 GB, and
# 0.7 GB that await deletion. With one move per broker, only the moving partition counts against the
# leader's throttle, so each move gains 4 - 1 MB/s and takes 8.06 h. Without the limit, both gain
# 1 MB/s and take 24.2 h.
scenario: one-move-per-broker-flow
duration: 26 h
replications: 1
cluster: {brokers: 3, hardware: m7g.xlarge, logs: full}
topics: [{name: events, assignment: [[1], [1]], config: {retention.ms: 86400000}}]
producers: [{name: app, topic: events, rate: 2 MB/s, record_size: 40 KB}]
faults: [{at: 1 min, kind: reassign, to: [2, 3], throttle: 4 MB/s, moves_per_broker: 1}]
expect:
  - min(reassign.time) > 16 h
  - max(reassign.time) < 16.4 h
