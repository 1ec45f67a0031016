# Question: How long do writes stall?
#
# In combined mode, the node that crashes is both a partition leader and the active controller.
#
# What happens: the controller that would fence the broker has crashed too. The other two
# controllers notice after controller.quorum.fetch.timeout.ms (2 s), and elect a new one within 2
# to 3 s (docs/kafka.md A.12). The new controller does not know when the brokers last sent a
# heartbeat, so it gives each a full 9 s session from its own activation
# (ClusterControlManager.activate). The crashed node's partitions have no leader for 11 to 13.5 s
# instead of 7 to 10 s.
#
# With acks=all, all other partitions stall too, because the crashed node cannot be removed from
# their ISR. With dedicated controllers, these are two separate failures, and clients do not notice
# the failure of a controller alone.
#
# Compare leader.failover with leader-crash-acks-all, and look at produce.stall and
# produce.availability.
#
# Try:
#   --set cluster.controllers=3
#       The fault now affects only a dedicated controller, and no producer notices.
#   --set producers.orders.config.acks=1
#       Only the crashed node's partitions stall.
scenario: controller-is-leader
description: A combined node that is the active controller crashes, so a controller election delays the leader failover.
duration: 45 s
drain: 30 s
warmup: 5 s
replications: 15
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 0                       # every broker is also a controller
  racks: 3
  hardware: container

topics:
  - name: orders
    partitions: 6
    replication_factor: 3
    config: {min.insync.replicas: 2}

producers:
  - name: orders
    topic: orders
    instances: 2
    rate: 400/s
    record_size: 1 KiB
    client: java

consumers:
  - group: billing
    topics: [orders]
    members: 2
    protocol: cooperative
    processing: {time: 0.5 ms, distribution: exponential}
    client: java
    config: {auto.offset.reset: earliest}

faults:
  - {at: 12 s, kind: controller_crash, target: active controller, duration: 20 s}

objectives:
  - records.lost.acked == 0
  # No write stalls for 30 s.
  - max(produce.stall) < 30 s

expect:
  # The failover is slow, but nothing is lost.
  - records.lost.acked == 0
  - records.duplicated.produced == 0
  - records.lost.expired == 0
  - records.lost.buffer == 0
  - elections.unclean == 0
  # A voter's last response can be 500 ms old at the crash, so detection takes at least 1.5 s. The
  # full 9 s session follows.
  - min(leader.failover) > 10.4 s
  # 2 s for detection, up to 1 s for the election, another round if the vote is split, the 9 s
  # session, one check interval (1.125 s), and metadata propagation.
  - max(leader.failover) < 15 s
  # Add the client's next retry (retry.backoff.max.ms, 1 s), and 1 s for a follower that fetches
  # from the new leader too early.
  - max(produce.stall) < 17.5 s
  - min(produce.stall) > 10.4 s
