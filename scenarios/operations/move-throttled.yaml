# Question: What does operating a cluster cost?
#
# The same as move-unthrottled, with a throttle and smaller fetches.
#
# What happens: a throttle holds the mean rate, and lets data pass in bursts at full speed
# (kafka.md A.14). It makes waits rare; smaller responses make them short.
#
# Look at: p99 of produce.latency; reassign.time.
#
# Try: --set faults.0.throttle=20MB/s
#      --set cluster.config.replica.fetch.response.max.bytes=10485760   (Kafka's default)
scenario: move-throttled
description: A topic moves with a throttle. The move takes longer, and live writes hardly notice it.
duration: 2 min
drain: 10 s
warmup: 40 s
replications: 10
seed: 1

cluster:
  brokers: 4
  logs: empty
  hardware: {profile: m5.large-gp3, network_burst: 100 MB/s}
  config: {replica.fetch.response.max.bytes: 1048576}

topics:
  - {name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: archive, partitions: 72, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - {name: orders, topic: orders, rate: 100/s, record_size: 1 KiB}
  # Writes the 800 MB that are there to be moved, before the figures begin.
  - name: archive
    topic: archive
    rate: {shape: steps, steps: [{at: 0 s, rate: 20 MB/s}, {at: 40 s, rate: 0/s}]}
    record_size: 200 KB
    keys: {count: 10000, skew: 0}

faults:
  - {at: 45 s, kind: reassign, topics: [archive], to: [2, 3, 4], throttle: 5 MB/s}

objectives:
  - p99(produce.latency{producer=orders}) < 50 ms
  - max(reassign.time) < 75 s

expect:
  - records.lost.acked == 0
  - p99(produce.latency{producer=orders}) < 50 ms
  # 200 MB for each of three brokers at 5 MB/s are 40 s; a leader may have half as much again to send.
  - min(reassign.time) > 35 s
  - max(reassign.time) < 75 s
