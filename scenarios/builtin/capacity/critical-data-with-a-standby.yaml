# Question: How does a cluster handle a full day of traffic?
#
# Payments must not be lost. A bad setting is rolled out to all brokers at once, and the cluster is
# down for half an hour at the peak. After 30 s without an acknowledgement, the application writes
# new records to a small standby cluster.
#
# What happens:
# - With acks=all and at least two replicas, acknowledged records are in the logs, and are available
#   again when the brokers return.
# - The producers buffer the first 30 s of records: 30 s x 5,000/s x 1 KiB = 150 MB, which fits
#   into 20 instances with 32 MiB each. delivery.timeout.ms is longer than the outage, so these
#   records are sent when the cluster returns.
# - Later records go to the standby until the primary cluster has been healthy for 10 min.
#
# Look at:
# - records.lost.buffer, with and without the standby.
# - lag.time: consumers of the primary cluster get the buffered records half an hour late. Consumers
#   of the standby get theirs at once.
# - consumers.time and the standby's brokers, which cost money 24 h a day.
#
# Try:
#   --set producers.payments.standby.after=50min
#       This disables the standby. The buffers are full after two minutes, and later records are
#       lost.
#   --set producers.payments.config.delivery.timeout.ms=120000
#       With Kafka's default, the buffered records expire.
scenario: critical-data-with-a-standby
description: All brokers of a cluster are down for half an hour. Payments fail over to a standby cluster, and none is lost.
duration: 24 h
drain: 10 min
warmup: 1 min
replications: 30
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
  - {at: 12 h, kind: broker_crash, cluster: main, target: each, duration: 30 min}

objectives:
  # No payment is lost at any stage.
  - records.lost.acked == 0
  - records.lost.buffer == 0
  - records.lost.expired == 0

expect:
  # The buffers hold four times the records of 30 s.
  - records.lost.buffer == 0
  # Records stay buffered for up to an hour, twice the length of the outage.
  - records.lost.expired == 0
  # The half-hour outage, plus the time for brokers to start and consumers to reconnect.
  - max(lag.time) < 35 min
