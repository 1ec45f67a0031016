# Question: How durable is a cluster over a year?
#
# 37 % of machine failures occur within two minutes of another one (D. Ford et al., Availability in
# globally distributed storage systems, OSDI 2010). Here, both machines of a pair are in the same
# rack.
#
# What happens:
# - Replicas are spread over three racks, so two machines in one rack never share a partition. A
#   pair does no more harm than two separate failures.
# - Writes to some partitions stall if a machine fails in a second rack before the first rack has
#   re-replicated.
#
# Try:
#   --set cluster.racks=1
#       A pair of machines can now hold two of the three replicas.
scenario: machines-fail-in-pairs
description: Machines fail in pairs for a year. With replicas in three racks, this does no extra harm.
duration: 8760 h
replications: 200
seed: 1

cluster: {kafka: "4.3", brokers: 9, controllers: 3, racks: 3, hardware: i3en.2xlarge}

topics:
  - {name: orders, partitions: 90, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - name: orders
    topic: orders
    instances: 10
    rate: {shape: diurnal, peak: 20k/s, peak_to_trough: 5, period: 24 h}
    record_size: 1 KiB
    client: java
    config: {acks: all, delivery.timeout.ms: 600000}

consumers:
  - {group: billing, topics: [orders], members: 18, processing: {time: 0.4 ms}, client: java, protocol: cooperative}

faults:
  - {process: exponential, mtbf: 28000 h, each: broker, kind: disk_loss, duration: {lognormal: {median: 10 min, p99: 2 h}}}
  - {process: exponential, mtbf: 47000 h, each: broker, together: 2, within: 2 min, kind: disk_loss, duration: {lognormal: {median: 10 min, p99: 2 h}}}

objectives:
  - durability.acked.nines >= 9

expect:
  - records.lost.acked == 0
  - durability.acked.nines >= 10
  # 9 x 8,760 / 28,000 single failures plus 2 x 9 x 8,760 / 47,000 in pairs are 6.2 brokers per
  # year.
  - mean(fencings) > 5
  - mean(fencings) < 7.5
