# Question: How durable is a cluster over a year?
#
# This is critical-data-with-a-standby over a year. The primary cluster has typical cloud failure
# rates, and producers fail over to the standby after 30 s without an acknowledgement.
#
# What happens:
# - With acks=all, acknowledged payments are lost only if all replicas fail, as in a human error.
# - End-to-end durability is about seven nines. The rest is dropped when a bad rollout stops two
#   brokers: the partitions that they share reject writes, and the buffers fill up.
#
# Try:
#   --set producers.payments.standby.after=50min
#       This disables the standby.
scenario: standby-over-a-year
description: Payments use a standby cluster for a year, while the primary cluster has typical failures.
duration: 8760 h
replications: 200
seed: 1

clusters:
  main: {brokers: 6, controllers: 3, racks: 3, hardware: m5.large-gp3}
  standby: {brokers: 3, controllers: 3, racks: 3, hardware: m5.large-gp3}

topics:
  - {name: payments, cluster: main, partitions: 60, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: payments, cluster: standby, partitions: 60, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - name: payments
    cluster: main
    topic: payments
    instances: 20
    rate: {shape: diurnal, peak: 5k/s, peak_to_trough: 5, period: 24 h}
    record_size: 1 KiB
    client: java
    config: {acks: all, delivery.timeout.ms: 3600000}
    standby: {topic: payments, after: 30 s, back: 10 min}

consumers:
  - {group: ledger, cluster: main, topics: [payments], members: 12, processing: {time: 1 ms}, client: java, protocol: cooperative}
  - {group: ledger-standby, cluster: standby, topics: [payments], members: 12, processing: {time: 1 ms}, client: java, protocol: cooperative}

faults:
  - {fleet: aws_ebs, cluster: main}

objectives:
  - durability.end_to_end.nines >= 5

expect:
  # Every other year, a bad rollout stops two of six brokers for half an hour. At most a fifth of
  # the partitions are on both. If all of their records were dropped, that would be 0.5 x 1,800 s x
  # 3,000/s / 5 = 5e5 of 1e11 records per year.
  - durability.end_to_end.nines >= 5.2
