# Question: How do tenants affect each other?
#
# Two tenants share three brokers. For 15 s, one of them writes ten times its usual 15 MB/s.
#
# What happens:
# - With three replicas on three brokers, each broker receives the full 150 MB/s, but its network
#   carries only 94 MB/s. The excess queues up, and the small payment writes wait behind it.
# - This lasts until the 2,250 MB of the burst, and the traffic that follows, have been written at
#   94 MB/s.
#
# Look at produce.latency{producer=checkout}, which shows the effect on the other tenant.
# tenant-bursts-quota is the same scenario with a quota. `kafkasim compare tenant-bursts-quota
# --tenants` compares both with a separate cluster for each tenant.
#
# Try:
#   --set cluster.brokers=6
#       Each broker receives only half of the burst, 75 MB/s.
scenario: tenant-bursts
description: One tenant's traffic briefly rises tenfold, and delays the writes of another tenant.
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
    config: {batch.size: 1000000, buffer.memory: 1000000000}

consumers:
  - {group: ledger, topics: [payments], members: 1, processing: {time: 1 ms}}
  - {group: search, topics: [logs], members: 2, processing: {time: 2 ms}}

objectives:
  # Fails. tenant-bursts-quota passes.
  - p50(produce.latency{producer=checkout}) < 50 ms

expect:
  # The networks are saturated for 2,250 MB / (94 - 15) MB/s = 28 s out of 38, and ten 1 MB
  # requests in flight to a broker take 0.1 s.
  - p50(produce.latency{producer=checkout}) > 100 ms
  - records.lost.buffer == 0
