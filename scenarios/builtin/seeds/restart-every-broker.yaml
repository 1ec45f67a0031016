# Question: What do shutdowns and restarts cost?
#
# A rolling restart shuts down and restarts every broker, one at a time.
#
# What happens, three times: the broker receives SIGTERM, and its leaderships move at once (see
# controlled-shutdown). The process restarts immediately, but the controller rejects its
# registration until 9 s after the old process's last heartbeat, because that process might still
# be alive (docs/kafka.md A.10). The broker then catches up and rejoins the ISRs. The next restart
# begins 3 s later. Leadership returns only with the next automatic leader rebalance (300 s), so
# the last broker leads nothing until then.
#
# The cost: acks=all loses nothing. acks=1 loses the last records that each broker accepted before
# its shutdown. Writes stall three times for up to 1 s. While one broker is down, a crash of
# another would leave only one replica. under_replicated.time measures that exposure.
#
# Look at produce.stall, elections.clean and under_replicated.time (summed over 8 partitions).
# under_min_isr.time is 0, because each restart waits until the previous broker is serving again.
#
# Try:
#   --set faults.0.pause="0 s"
#       The next broker stops as soon as the previous one has registered, even if it has not caught
#       up.
#   --set producers.orders.config.acks=1
#   --set topics.orders.config.min.insync.replicas=3
#       Every restart is now an outage.
scenario: restart-every-broker
description: A rolling restart of all brokers stalls writes for up to a second, and loses nothing with acks=all.
duration: 70 s
drain: 30 s
warmup: 5 s
replications: 10
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 1
  racks: 3
  hardware: container

topics:
  - name: orders
    partitions: 4
    replication_factor: 3
    config: {min.insync.replicas: 2}
  - name: views
    partitions: 4
    replication_factor: 3
    config: {min.insync.replicas: 2}

producers:
  - name: orders
    topic: orders
    instances: 2
    rate: 200/s
    record_size: 1 KiB
    client: java
  - name: views
    topic: views
    instances: 2
    rate: 400/s
    record_size: 1 KiB
    client: java
    config: {acks: 1}

consumers:
  - group: readers
    topics: [orders, views]
    members: 2
    protocol: cooperative
    processing: {time: 0.5 ms, distribution: exponential}
    client: java
    config: {auto.offset.reset: earliest}

faults:
  - {at: 10 s, kind: rolling_restart, target: each, pause: 3 s}

objectives:
  # Fails, because views uses acks=1. It passes for orders alone.
  - records.lost.acked == 0
  - records.lost.acked{producer=orders} == 0

expect:
  - records.lost.acked{producer=orders} == 0
  - records.duplicated.produced{producer=orders} == 0
  # Each of three shutdowns affects one third of 400/s, or two thirds once leaderships have moved,
  # during the 100 ms in which brokers disagree: 3 x 27.
  - max(records.lost.acked{producer=views}) < 80
  - elections.unclean == 0
  # Each broker is back in every ISR before the next one stops, because 3 s are enough to fetch
  # 12 s of records.
  - under_min_isr.time == 0
  # The leader change, plus 1 s for a follower that fetches from the new leader too early
  # (replica.fetch.backoff.ms; docs/kafka.md J.3).
  - max(produce.stall) < 3 s
  - records.lost.expired == 0
