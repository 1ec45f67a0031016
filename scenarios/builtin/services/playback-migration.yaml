# Question: How do users move safely to a new path?
#
# The whole migration from playback-synchronous to playback-queued. The queued API first gets shadow
# traffic, and then 1 %, 5 %, 25 % and all of the users. Its consumers write to their own Cassandra
# cluster, so that shadow records do not change the data that users see.
#
# What happens: a Cassandra node becomes slow twice. At 10 min, all users are on the synchronous
# path, and their requests fail. At 100 min, all users are on the queued path, and the same fault
# only causes lag. In between, a broker crashes, which the producers' buffers hide. The grace
# period outlasts that stall, so no session of the viewing history is wrong.
#
# Look at the unanswered requests over time, at view.age and at rollout.shadow.overhead.
#
# To see the validator end the rollout at 5 % of the users, add the fault
# {at: 50 min, kind: service_wrong, target: queued-api, share: 1 %}.
scenario: playback-migration
description: Users move from synchronous calls to Kafka in steps, after which a slow Cassandra node no longer fails requests.
duration: 2 h
drain: 5 min
replications: 6

cluster: {brokers: 3, racks: 3}
topics: [{name: plays, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}]

services:
  cassandra: {instances: 6, threads: 4, time: {median: 10 ms, p99: 60 ms}}
  processor: {instances: 10, threads: 8, time: 1 ms, calls: [cassandra], timeout: 1 s, retries: 2}
  api: {instances: 10, threads: 16, time: 0.5 ms, calls: [processor], timeout: 2 s}
  new-cassandra: {instances: 6, threads: 4, time: {median: 10 ms, p99: 60 ms}}
  queued-api: {instances: 4, threads: 16, time: 0.5 ms, publishes: plays}

producers:
  - {name: queued-api, sessions: {length: 40 min, every: 30 s, no_stop: 3 %}}

consumers:
  - group: history
    topics: [plays]
    members: 10
    processing: {time: 1 ms, threads: 8, calls: [new-cassandra]}
    windows: {session: 5 min, grace: 1 min}
    deduplicate: true

requests:
  - name: devices
    to: api
    rate: 500/s
    timeout: 5 s
    rollout:
      to: queued-api
      users: 15000
      steps: [{at: 30 min, share: 1 %}, {at: 45 min, share: 5 %}, {at: 60 min, share: 25 %}, {at: 90 min, share: 100 %}]
      shadow: 100 %
      validator: {sample: 10 %, mismatches: 5}
      rollback_after: 2 min

faults:
  - {at: 10 min, kind: service_slow, target: instance 3 of cassandra, factor: 50, duration: 30 s}
  - {at: 70 min, kind: broker_crash, target: broker 1, duration: 20 s}
  - {at: 100 min, kind: service_slow, target: instance 3 of new-cassandra, factor: 50, duration: 30 s}

objectives:
  - max(rollout.users_affected) < 10
  - max(view.age) < 1 min
  - max(windows.wrong) < 10

expect:
  # The queued API makes no blocking calls, so it answers every request and raises no alarm.
  - max(rollout.alarms) == 0
  - rollout.share == 100 %
  # Only the first fault fails requests: those of its 30 s, and at most as many while queues drain.
  - requests.failed > 0
  - max(requests.failed) < 30000
