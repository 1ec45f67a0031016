# Question: What is lost when a broker crashes or stops responding?
#
# A leader is cut off from the controller and the other brokers, but not from its clients. It
# becomes a zombie leader.
#
# What happens: a broken switch or a wrong firewall rule isolates broker 1. The controller fences it
# after 7 to 10 s and elects new leaders. Broker 1 does not find out, because Kafka brokers do not
# fence themselves (docs/kafka.md A.8). It keeps serving its clients, which have no reason to
# refresh their metadata.
#
# - With acks=1, it acknowledges every record at once. The new leader has none of them. When the
#   network heals, broker 1 becomes a follower and truncates them all.
# - With acks=all, it waits for followers that never fetch, and cannot shrink the ISR without the
#   controller. Nothing is acknowledged, so nothing is lost. The client moves to the new leader once
#   broker 1 reports that it no longer leads.
#
# When the network heals, broker 1 gets new metadata only with its next connection attempt, 0.8 to
# 3.7 s later on real brokers (docs/kafka.md J.5). It is unfenced before it fetches again. It was
# caught up less than 30 s ago, so the high watermark waits for it again (J.6) until TCP
# retransmits the lost packets. TCP doubles its timeout each time, and retries after 0.2 + 0.4 + ...
# + 6.4 = 12.6 s and then after 25.4 s. A 15 s partition therefore stalls acks=all for 25 s.
#
# Rule of thumb for acks=1: loss = rate of the leader's partitions x (duration + 1 to 4 s).
#
# Look at records.lost.acked by producer and produce.stall by topic. The producer that stalls is
# safe, and the one that notices nothing loses records.
#
# Try:
#   --set faults.0.duration="5 s"
#       This is shorter than the broker session, so nothing is lost.
#   --set producers.views.config.acks=all
#   --set producers.views.keys=none
#       The records could go to other partitions, but do not, because broker 1 responds fastest.
scenario: leader-cut-off
description: A leader is cut off from the cluster but not from its clients, and loses everything that it acknowledges with acks=1.
duration: 45 s
drain: 40 s
warmup: 5 s
replications: 12
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  racks: 3
  hardware: container

topics:
  - name: views
    partitions: 3
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config: {min.insync.replicas: 2}
  - name: orders
    partitions: 3
    replication_factor: 3
    assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config: {min.insync.replicas: 2}

producers:
  - name: views
    topic: views
    instances: 2
    rate: 600/s
    record_size: 1 KiB
    keys: {count: 10000, skew: 0}   # uniform keys: 200/s per partition
    client: java
    config: {acks: 1}
  - name: orders
    topic: orders
    instances: 2
    rate: 300/s
    record_size: 1 KiB
    keys: {count: 10000, skew: 0}
    client: java

consumers:
  - group: readers
    topics: [views, orders]
    members: 3
    protocol: cooperative
    processing: {time: 0.5 ms, distribution: exponential}
    client: java
    config: {auto.offset.reset: earliest}

faults:
  - {at: 12 s, kind: partition, between: [[broker 1], [broker 2, broker 3, controller 101]], duration: 15 s}

objectives:
  # Fails, because views uses acks=1. It passes for orders alone.
  - records.lost.acked == 0
  - records.lost.acked{producer=orders} == 0

expect:
  # 200/s x 15 s = 3,000, minus 4 standard deviations of the arrivals. This holds in every run,
  # because fencing always takes less than 15 s.
  - min(records.lost.acked{producer=views}) > 2750
  # The loss continues until broker 1 reconnects, at most 5 s later: 4,000 plus 4 standard
  # deviations.
  - max(records.lost.acked{producer=views}) < 4300
  # acks=all loses no acknowledged records.
  - records.lost.acked{producer=orders} == 0
  - records.duplicated.produced{producer=orders} == 0
  - elections.unclean == 0
  # No record expires, because delivery.timeout.ms is 2 min.
  - records.lost.expired == 0
  - records.lost.buffer == 0
  # acks=all stalls for the whole partition and until TCP's last retransmission, 25.4 s after its
  # start. The fetcher and the client each add a backoff of up to 1 s.
  - min(produce.stall{topic=orders}) > 14.5 s
  - max(produce.stall{topic=orders}) < 28 s
  # acks=1 gets responses throughout.
  - max(produce.stall{topic=views}) < 2 s
