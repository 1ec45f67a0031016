# Question: What happens when a region or the link to it fails?
#
# Each region publishes and processes its own playback events. In 2 % of the sessions that start in
# the US, the viewer is routed to Europe during playback.
#
# What happens: the start of such a session is in one cluster and its stop is in the other, so neither
# region can compute it. session-meets-in-one-region adds a router.
#
# Look at sessions.moved and sessions.split.
scenario: session-changes-region
description: Viewers change region during playback, and no region sees all events of their sessions.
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
  - {group: history-us, cluster: us, topics: [plays], members: 30, processing: {time: 0.2 ms}}
  - {group: history, cluster: eu, topics: [plays], members: 30, processing: {time: 0.2 ms}}

objectives:
  - max(sessions.split) < 100

expect:
  # 18 million events in sessions of 81 events, of which 2 % move: 4,444.
  - sessions.split == 4444
