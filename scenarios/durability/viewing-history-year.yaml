# Question: How many nines does a year have?
#
# A viewing-history service as Netflix told of it (S. Podila, QCon Plus 2021): a million records a
# second in the evening, producers that wait for the leader only and write around partitions
# that lack copies, a buffer that never blocks the caller. Its machines fail as machines in a
# cloud do (docs/failure-rates.md).
#
# What happens
#   * Some 7 nines are kept. Two things lose nearly all that is lost: a broker that freezes,
#     is replaced as leader and goes on to acknowledge when it wakes; and planned restarts,
#     each of which loses what the old leader took last, 576 times a year.
#   * Machines and disks that die hardly matter: that is some records each time.
#   * Nobody notices. Producers count what they could not send, and that is next to nothing.
#
# The talk asks for four to five nines. For this cluster to have only five, everything that fails
# would have to fail some 300 times as often. What is left out here costs more: bugs of
# applications, and settings that somebody gets wrong.
#
# Look at
#   * what it is made of (--full), and the lines for low and high rates of failures.
#
# Try
#   * --set producers.playback.config.acks=all   (nothing acknowledged is lost, and some sends fail)
#   * --set faults.0.rates=high
scenario: viewing-history-year
description: A year of a viewing-history service as Netflix told of it, with acks=1. Frozen brokers and planned restarts lose what is lost.
duration: 8760 h
replications: 200
seed: 1

cluster: {kafka: "4.3", brokers: 24, controllers: 3, racks: 3, hardware: i3en.2xlarge}

topics:
  - {name: playback, partitions: 960, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - name: playback
    topic: playback
    instances: 400
    rate: {shape: diurnal, peak: 1M/s, peak_to_trough: 5, period: 24 h}
    record_size: 1 KiB
    client: java
    partitioner: avoid_under_replicated
    config: {acks: 1, max.block.ms: 0}

consumers:
  - {group: viewing-history, topics: [playback], members: 480, processing: {time: 0.4 ms}, client: java, protocol: cooperative}

faults:
  - {fleet: aws_nvme, rates: likely}

objectives:
  # What the talk asks for.
  - durability.acked.nines >= 4
  - durability.end_to_end.nines >= 4

expect:
  # A freeze or a restart loses what some partitions get in less than a second, of 24 brokers'
  # 960: 1e3 to 1e5 records. 12 freezes and 576 restarts are 1e5 to 1e7 of 1.9e13 a year.
  - durability.acked.nines >= 6
  - durability.acked.nines <= 8.5
