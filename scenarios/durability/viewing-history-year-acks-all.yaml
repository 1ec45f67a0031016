# Question: How many nines does a year have?
#
# viewing-history-year with producers that wait for all copies.
#
# What happens
#   * No acknowledged record is lost, as long as nobody destroys all copies by mistake.
#   * About eight nines of the offered records arrive. Every other year a roll-out goes wrong
#     and stops two brokers for half an hour. The partitions that they share reject writes.
#     The partitioner avoids them within seconds, and only the records already queued expire.
#   * When a zone goes down, most writes wait until its brokers are fenced. The buffers fill
#     and the rest is dropped, because the caller must not block (max.block.ms=0).
#   * Producers see all of these losses as failed sends.
#
# So acks=all replaces silent losses with visible ones. They stay small only because the records
# have no key and can go to another partition.
#
# Look at
#   * durability.acked.nines beside durability.end_to_end.nines; what it is made of (--full).
#
# Try
#   * kafkasim compare viewing-history-year viewing-history-year-acks-all
#   * --set producers.playback.partitioner=default   (records also go to partitions that lack replicas)
#   * --set topics.playback.config.min.insync.replicas=1   (writes go on with one copy)
scenario: viewing-history-year-acks-all
description: The same year with acks=all. Nothing acknowledged is lost, and producers write around partitions that lack replicas.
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
    config: {acks: all, max.block.ms: 0}

consumers:
  - {group: viewing-history, topics: [playback], members: 480, processing: {time: 0.4 ms}, client: java, protocol: cooperative}

faults:
  - {fleet: aws_nvme, rates: likely}

objectives:
  - durability.acked.nines >= 4
  - durability.end_to_end.nines >= 4

expect:
  # What is acknowledged is on two copies at least; three are destroyed at once in one of 300 years.
  - durability.acked.nines >= 8
  # Half a roll-out a year stops two brokers, which share a hundredth of the partitions on average.
  # Until the partitioner avoids them, 10 s of 6,000 records/s expire: 3e4 a year, or half of that at
  # night. At most 0.09 zone outages a year drop all records for 30 s at 1M/s: 3e6. Of 1.9e13 records
  # that is 6.8 to 9.1 nines.
  - durability.end_to_end.nines >= 6.8
  - durability.end_to_end.nines <= 9.1
