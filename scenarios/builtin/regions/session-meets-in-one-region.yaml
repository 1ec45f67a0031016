# Question: What happens when a region or the link to it fails?
#
# This is session-changes-region with a router that forwards the US events to Europe, where all
# sessions are processed.
#
# What happens: all events of a session meet in Europe. Those from the US arrive one round trip later.
#
# Look at sessions.split and regions.delay.
scenario: session-meets-in-one-region
description: A router forwards all events to one region, so sessions that change region stay complete.
duration: 1 h
drain: 10 min
replications: 6
seed: 1

clusters:
  us: {brokers: 6, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  eu: {brokers: 6, controllers: 3, racks: 3, hardware: i3en.2xlarge}

links:
  - {between: [us, eu], rtt: 80 ms}

topics:
  - {name: plays, cluster: us, partitions: 60, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: plays, cluster: eu, partitions: 60, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - name: player-us
    topic: plays
    cluster: us
    instances: 100
    rate: 5k/s
    record_size: 1 KiB
    sessions: {length: 40 min, every: 30 s, change_region: {share: 2 %, to: player-eu}}
  - {name: player-eu, topic: plays, cluster: eu, instances: 100, rate: 5k/s, record_size: 1 KiB, sessions: {length: 40 min, every: 30 s}}

consumers:
  - {group: router, cluster: us, topics: [plays], members: 30, processing: {time: 0.05 ms}, forward: {topic: plays, cluster: eu}}
  - {group: history, cluster: eu, topics: [plays], members: 30, processing: {time: 0.2 ms}}

objectives:
  - max(sessions.split) < 100

expect:
  # 18 million events in sessions of 81 events, of which 2 % move: 4,444.
  - sessions.moved == 4444
  - sessions.split == 0
