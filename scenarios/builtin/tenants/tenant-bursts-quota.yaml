# Question: How do tenants affect each other?
#
# This is tenant-bursts with a quota of 15 MB/s per broker for the bursting tenant.
#
# What happens:
# - Brokers reject nothing. They respond with a throttle time and stop reading from the connection
#   for that long. The burst queues in the tenant's own producers, and 45 MB/s get through.
# - A broker measures the rate over quota.window.num windows of 1 s. A backlogged client uses up
#   the allowance of all windows at full speed and then pauses. With the default of 11, it saturates
#   the network for seconds at a time. With 2, these spikes are short but still visible.
#
# Look at:
# - produce.latency{producer=checkout}: the median is back to normal, but the p99 is not.
# - produce.latency{producer=agents} and throttled.time: the bursting tenant bears the delay.
#
# Try:
#   --set cluster.config.quota.window.num=11
#       Kafka's default.
#   --set producers.agents.config.max.block.ms=1000 --set producers.agents.config.buffer.memory=33554432
#       Records that cannot be buffered are dropped.
scenario: tenant-bursts-quota
description: A quota makes a tenant's burst queue in its own producers instead of delaying another tenant.
duration: 40 s
drain: 60 s
warmup: 2 s
replications: 6
seed: 1

cluster:
  brokers: 3
  controllers: 1
  # These instances have used up their network burst credits.
  hardware: {profile: m5.large-gp3, network_burst: 93.75 MB/s, network_credit: 0 s}
  config: {quota.window.num: 2}

topics:
  - {name: payments, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: logs, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - {name: checkout, topic: payments, rate: 50/s, record_size: 1 KiB}
  - name: agents
    topic: logs
    instances: 2
    rate: {shape: constant, rate: 15 MB/s, bursts: [{at: 5 s, factor: 10, hold: 15 s}]}
    record_size: 256 KiB
    config: {batch.size: 1000000, buffer.memory: 1000000000, producer_byte_rate: 15 MB/s}

consumers:
  - {group: ledger, topics: [payments], members: 1, processing: {time: 1 ms}}
  - {group: search, topics: [logs], members: 2, processing: {time: 2 ms}}

objectives:
  - p50(produce.latency{producer=checkout}) < 50 ms

expect:
  - p50(produce.latency{producer=checkout}) < 50 ms
  # The last record of the burst waits behind 15 s x (150 - 45) MB/s, which takes 35 s at
  # 45 MB/s.
  - max(produce.latency{producer=agents}) > 30 s
  - max(produce.latency{producer=agents}) < 40 s
  - records.lost.buffer == 0
