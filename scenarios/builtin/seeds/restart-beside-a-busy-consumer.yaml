# Question: How far do consumers lag, and what is processed twice?
#
# One consumer restarts while another is busy with a long poll. The group uses the protocol that
# Kafka 4 recommends (group.protocol=consumer, KIP-848).
#
# What happens: from 15 s to 45 s, consumer 6 waits half a second for a slow service for each of
# the 100 records in a poll. Consumer 1 shuts down at 20 s and returns at 40 s. The coordinator
# gives its partitions to the others with their next heartbeats, and takes some back when it
# returns. There is no group-wide barrier. Only partitions that move to or from consumer 6 wait for
# its poll.
#
# With protocol: eager, all consumption stops until the last consumer has rejoined, so one slow call
# blocks the whole group. With cooperative, consumers keep their partitions, but those of consumer 1
# wait for consumer 6.
#
# Look at rebalance.pause, lag.time, and the p90 of delivery.latency, which reflects most records.
#
# Try:
#   --set consumers.history.protocol=eager
#   --set consumers.history.protocol=cooperative
scenario: restart-beside-a-busy-consumer
description: A consumer restarts while another is busy. With the consumer protocol (KIP-848), the rest of the group does not wait.
duration: 90 s
drain: 60 s
warmup: 5 s
replications: 6
seed: 1

cluster: {kafka: "4.3", brokers: 3, controllers: 1, racks: 3, hardware: container}
topics: [{name: events, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: playback, topic: events, instances: 4, rate: 600/s, record_size: 1 KiB, client: java}]
consumers:
  - group: history
    topics: [events]
    members: 6
    protocol: consumer
    processing: {time: 2 ms, distribution: exponential}
    client: java
    config: {max.poll.records: 100}

faults:
  - {at: 15 s, kind: slow_downstream, target: member 6 of history, factor: 250, duration: 30 s}
  - {at: 20 s, kind: consumer_stop, target: member 1 of history, duration: 20 s}

objectives:
  - records.lost.acked == 0
  # 90 % of the records are consumed immediately. This fails with the other protocols.
  - p90(delivery.latency) < 2 s

expect:
  # Consumers commit before they give up partitions.
  - records.lost.skipped == 0
  # One rebalance when the consumer leaves, and one when it returns.
  - max(rebalances) <= 2
  # Consumer 6 is busy for at least 30 s, and neither revokes nor takes partitions meanwhile.
  - max(rebalance.pause) < 60 s
