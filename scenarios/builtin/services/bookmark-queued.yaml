# Question: Should a service call another directly or use a queue?
#
# A user pauses a film and resumes it on another device, which needs the playback position. The API
# writes the position to Kafka, and a consumer writes it to the database.
#
# What happens: this normally takes a few milliseconds. Then the consumers are redeployed one at a
# time. Each time one leaves or joins, an eager rebalance stops all of them, and new positions do
# not reach the database. No request fails, but the user sees an old position.
#
# Look at view.age, which measures that staleness. bookmark-synchronous has the same load, database
# and deployment without a queue, and passes.
#
# Try:
#   kafkasim compare bookmark-queued bookmark-synchronous
#   --set consumers.positions.protocol=cooperative
#       Consumers keep working while partitions move.
scenario: bookmark-queued
description: Users read their own writes through a queue, and see stale data during a deployment.
duration: 1 min
drain: 30 s
warmup: 5 s
replications: 8

cluster: {brokers: 3, racks: 3}
topics: [{name: positions, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]

services:
  database: {instances: 3, threads: 32, time: {median: 2 ms, p99: 10 ms}}
  api: {instances: 4, threads: 32, time: 0.5 ms, publishes: positions}

consumers:
  - {group: positions, topics: [positions], members: 4, processing: {time: 0.5 ms, threads: 8, calls: [database]}}

requests:
  - {name: players, to: api, rate: 300/s, timeout: 2 s, retries: 2, backoff: 200 ms}

faults:
  - {at: 15 s, kind: rolling_restart, target: members of positions, duration: 2 s, pause: 3 s}

objectives:
  - requests.availability >= 99.9 %
  # The other device reads the position after a second or two.
  - max(view.age) < 1 s

expect:
  - requests.availability == 100 %
  # Consumers learn of a rebalance from their next heartbeat (every 3 s), and consumption stops
  # until the last one has. The rebalance itself takes less than a second.
  - max(view.age) < 4 s
  - max(view.age) > 1 s
