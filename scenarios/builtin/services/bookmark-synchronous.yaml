# Question: Should a service call another directly or use a queue?
#
# A user pauses a film and resumes it on another device, which needs the playback position. The API
# writes the position to the database before it responds.
#
# What happens: the writing service is redeployed one instance at a time. Calls to an instance that
# is down fail immediately and are retried on the next one. A successful response means that the
# position is in the database.
#
# Look at view.age, and compare it with bookmark-queued, which has a queue in between.
#
# Try:
#   --set services.api.retries=0
#       Failed calls now reach the players.
scenario: bookmark-synchronous
description: Users read their own writes without a queue, so the data is always current, even during a deployment.
duration: 1 min
drain: 30 s
warmup: 5 s
replications: 8

services:
  database: {instances: 3, threads: 32, time: {median: 2 ms, p99: 10 ms}}
  positions: {instances: 4, threads: 8, time: 0.5 ms, calls: [database], timeout: 500 ms, retries: 1}
  api: {instances: 4, threads: 32, time: 0.5 ms, calls: [positions], timeout: 1 s, retries: 2}

requests:
  - {name: players, to: api, rate: 300/s, timeout: 2 s, retries: 2, backoff: 200 ms}

faults:
  - {at: 15 s, kind: service_crash, target: instance 1 of positions, duration: 2 s}
  - {at: 20 s, kind: service_crash, target: instance 2 of positions, duration: 2 s}
  - {at: 25 s, kind: service_crash, target: instance 3 of positions, duration: 2 s}
  - {at: 30 s, kind: service_crash, target: instance 4 of positions, duration: 2 s}

objectives:
  - requests.availability >= 99.9 %
  # The other device reads the position after a second or two.
  - max(view.age) < 1 s

expect:
  # Calls that an instance loses or rejects are retried at once on the next instance, and two
  # neighbouring instances are never down together.
  - requests.availability == 100 %
  - max(view.age) < 1 s
