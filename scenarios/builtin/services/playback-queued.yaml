# Question: Should a service call another directly or use a queue?
#
# The devices, stores and faults are the same as in playback-synchronous. Here the API writes each
# report to Kafka and responds at once, and the processor consumes it from there.
#
# What happens: while one Cassandra node is slow, the processor's threads still wait for it, but
# nothing waits for the processor. Records stay in the topic, and the stores are a few seconds out
# of date. When the node recovers, the processor catches up as fast as Cassandra allows. A burst is
# absorbed in the same way. When a broker crashes, its partitions stall for a few seconds, which the
# producers' buffers hide.
#
# Look at requests.availability, lag.time, and view.age, which is the staleness that users see
# instead of errors.
#
# Try:
#   --set services.api.instances=2
#       The API now does little work, so fewer instances are enough.
#   --set services.api.answers=acknowledged
#       Responses wait for Kafka, so no accepted report exists only in memory.
scenario: playback-queued
description: With Kafka between the API and the processor, a slow Cassandra node causes lag instead of an outage.
duration: 150 s
drain: 1 min
warmup: 5 s
replications: 12

cluster: {brokers: 3, racks: 3}
topics: [{name: plays, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}]

services:
  cassandra: {instances: 6, threads: 4, time: {median: 10 ms, p99: 60 ms}}
  evcache: {instances: 3, threads: 16, time: 0.3 ms}
  api: {instances: 10, threads: 16, time: 0.5 ms, publishes: plays}

consumers:
  - {group: processor, topics: [plays], members: 10, processing: {time: 1 ms, threads: 8, calls: [cassandra, evcache]}}

requests:
  - name: devices
    to: api
    rate: {shape: constant, rate: 500/s, bursts: [{at: 80 s, factor: 3, hold: 15 s}]}
    timeout: 5 s
    retries: 3
    backoff: 1 s
    buffer: 500

faults:
  - {at: 20 s, kind: service_slow, target: instance 3 of cassandra, factor: 50, duration: 30 s}
  - {at: 110 s, kind: broker_crash, target: broker 1, duration: 20 s}

objectives:
  - requests.availability >= 99.95 %
  - max(view.age) < 1 min

expect:
  # The API makes no blocking calls, and the producers' buffers (32 MiB per instance) easily cover
  # a broker failover.
  - requests.availability == 100 %
  - records.lost.acked == 0
  # 30 s with a slow node, and half as long again to clear the backlog.
  - max(view.age) < 45 s
