# Question: What happens when a region or the link to it fails?
#
# A relay publishes payments from an outbox, an exactly-once Kafka Streams application settles them, and a
# ledger books the results. MirrorMaker 2 copies the settled payments to west, where the clients are passive.
#
# What happens: east is destroyed. The relay keeps its records in the outbox and moves to west after 30 s,
# settle follows after 2 min, and ledger after 5 min. Mirroring is asynchronous, so the last acknowledged
# payments never reach west. The ledger resumes at the last checkpoint of MirrorMaker 2, and drops the
# records that it has already booked (docs/kafka.md, C.6).
#
# Look at the RPO, the RTO and the table of the path. Add --nines for the durability over a year.
#
# Try:
#   --set consumers.ledger.deduplicate=false
#       The ledger books the payments since the checkpoint twice, although settle is exactly-once.
#   --set producers.relay.source=memory
#       The payments of the 30 s before the relay's failover are lost as well.
scenario: payments-across-regions
description: An outbox, an exactly-once application and a ledger fail over when their region is lost.
duration: 1 h
seed: 1

# The socket buffers hold a round trip of the mirror's traffic.
clusters:
  east: {brokers: 6, controllers: 3, racks: 3, hardware: i3en.2xlarge, config: {socket.send.buffer.bytes: 1048576}}
  west: {brokers: 6, controllers: 3, racks: 3, hardware: i3en.2xlarge, config: {socket.send.buffer.bytes: 1048576}}

links:
  - {between: [east, west], rtt: 65 ms}

# Twelve hours of both topics fill less than half of the disks.
topics:
  - {name: payments, cluster: east, partitions: 96, replication_factor: 3, config: {min.insync.replicas: 2, retention.ms: 43200000}}
  - {name: payments, cluster: west, partitions: 96, replication_factor: 3, config: {min.insync.replicas: 2, retention.ms: 43200000}}
  - {name: settled, cluster: east, partitions: 96, replication_factor: 3, config: {min.insync.replicas: 2, retention.ms: 43200000}}
  - {name: settled, cluster: west, partitions: 96, replication_factor: 3, config: {min.insync.replicas: 2, retention.ms: 43200000}}

producers:
  - name: relay
    source: outbox
    topic: payments
    cluster: east
    location: east
    instances: 4
    rate: 50 MB/s
    record_size: 1 KB
    standby: {topic: payments, after: 30 s}

consumers:
  - group: settle
    cluster: east
    topics: [payments]
    framework: streams
    delivery: exactly_once
    members: 24
    processing: 0.1 ms
    forward: {topic: settled, cluster: east}
  - group: mm2
    cluster: east
    topics: [settled]
    framework: connect
    members: 24
    processing: 0.02 ms
    forward: {topic: settled, cluster: west}
    config: {isolation.level: read_committed, receive.buffer.bytes: 1048576}
  - group: ledger
    cluster: east
    topics: [settled]
    members: 24
    processing: 0.1 ms
    deduplicate: true
    config: {isolation.level: read_committed, auto.offset.reset: earliest}

faults:
  - {at: 30 min, kind: machine_loss, target: cluster east}
  # In west, payments has only the records that the relay wrote after its failover.
  - {at: 30 min, kind: group_switch, target: members of settle, offsets: earliest, duration: 2 min}
  - {at: 30 min, kind: group_switch, target: members of ledger, offsets: translated, duration: 5 min}

objectives:
  - max(rto.consumers) < 15 min
  - max(rpo.time) < 1 min

expect:
  # The relay fails over after 30 s without an acknowledgement.
  - min(rto.producers) >= 30 s
  - max(rto.producers) < 32 s
  # The ledger starts after 5 min, and its first rebalance waits 3 s for more members, or a few times that.
  - min(rto.consumers) >= 5 min
  - max(rto.consumers) < 320 s
  # The outbox keeps the records of those 30 s. West lacks only those in a transaction of 100 ms or on the
  # link of 65 ms, which is under a second of 50,000 records/s.
  - max(rpo.time) < 1 s
  - min(records.lost.acked) > 0
  - max(records.lost.acked) < 50000
