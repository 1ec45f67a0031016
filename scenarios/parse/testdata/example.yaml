scenario: leader-crash-acks-1
description: A leader dies under steady load; what was acknowledged and not yet replicated is gone.
duration: 2 min
drain: 60 s              # after it, without load, for what is still under way
warmup: 10 s             # left out of latency, lag and stall figures; never out of the ledger
replications: 200
seed: 1

cluster:                 # or clusters: {primary: {...}, standby: {...}}
  kafka: "4.3"           # behaviour version: 4.0 … 4.3
  brokers: 3             # or a list with rack and hardware each
  controllers: 1         # dedicated; 0 = combined mode
  racks: 3               # brokers spread round-robin; or a list of names
  hardware: container    # a named profile with sources, or an inline map
  features: {eligible_leader_replicas: true}
  config: {num.replica.fetchers: 1}

topics:
  - name: events
    partitions: 12
    replication_factor: 3
    config: {min.insync.replicas: 2, unclean.leader.election.enable: false}

producers:
  - name: playback
    topic: events
    instances: 4
    rate: 2000/s                       # of the whole group; or a curve:
    # rate: {peak: 1M/s, peak_to_trough: 5, period: 24 h, weekend: 0.8, shape: diurnal|steps|trace, bursts: [...]}
    record_size: 1 KiB                 # or {mean: , p99: } (lognormal)
    arrivals: poisson                  # poisson | even
    keys: none                         # none | {count: 10000, skew: 0.9} (Zipf)
    client: java                       # java | franz-go: whose defaults and habits
    partitioner: default               # default | avoid_under_replicated | avoid_unavailable
    config: {acks: 1, linger.ms: 5, buffer.memory: 33554432}

consumers:
  - group: viewing-history
    topics: [events]
    members: 6                         # or an autoscaler, below
    protocol: cooperative              # eager | cooperative | consumer (KIP-848)
    processing: {time: 0.5 ms, distribution: exponential, threads: 1}   # fixed | exponential | lognormal
    commit: after_processing           # after_processing | before_processing
    client: franz-go
    config: {session.timeout.ms: 10000, max.poll.records: 500}
    autoscaler: {kind: target_tracking, metric: records_per_second, target: 1500/s, min: 2, max: 12}

faults:
  - {at: 30 s, kind: broker_crash, target: leader of events-0, duration: 20 s}
  - {process: exponential, mtbf: 4000 h, each: broker, kind: broker_crash, duration: {exponential: 10 min}}

objectives:
  - durability.acked.nines >= 5
  - p99(produce.latency) < 50 ms
  - max(lag.time) < 5 min
  - P(records.lost.acked > 0) <= 1e-6
