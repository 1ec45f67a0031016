# A scenario for kafkasim. Run it with `kafkasim run FILE`; change one value for
# one run with `--set PATH=VALUE`, as in --set producers.app.config.acks=1.
# Values of ours have units (2 min, 64 KiB, 500/s, 5 %); settings in config:
# have Kafka's names and Kafka's units, as in server.properties.
scenario: my-scenario
description: What happens in it, in a sentence or two.
duration: 60 s          # how long the producers write
drain: 30 s             # how long to wait afterwards for what is under way
warmup: 10 s            # left out of latency, lag and stall figures
replications: 20        # the same again with other random numbers
seed: 1                 # the same seed gives the same numbers

cluster:
  kafka: "4.3"          # 4.0 to 4.3
  brokers: 3            # ids 1, 2, 3
  controllers: 3        # dedicated, ids from 101; or where each stands, as in
                        # [{rack: 1}, {rack: 2}, {rack: 3}]; 0 for combined mode
  racks: 3              # brokers and controllers are spread over them in turn
  hardware: container   # a profile, or as in {profile: m5.large-gp3, cores: 4}
  logs: full            # as retention fills them; empty for a new cluster
  config:               # broker settings
    num.replica.fetchers: 1

topics:
  - name: events
    partitions: 6
    replication_factor: 3
    config: {min.insync.replicas: 2}

producers:
  - name: app
    topic: events
    instances: 2        # they share the rate
    # A rate, or a curve as in {shape: diurnal, peak: 1k/s, peak_to_trough: 5}.
    rate: 500/s
    record_size: 1 KiB  # or {mean: 1 KiB, p99: 8 KiB}
    client: java        # or franz-go: whose defaults and habits it has
    config: {acks: all, linger.ms: 5}

consumers:
  - group: readers
    topics: [events]
    members: 3
    processing: {time: 0.5 ms, distribution: exponential}
    client: java

faults:
  # The leader of partition 0 dies and is back 20 s later. Other targets:
  # broker 2, follower of events-0, active controller, member 1 of readers,
  # rack 1.
  - {at: 20 s, kind: broker_crash, target: leader of events-0, duration: 20 s}

objectives:
  - records.lost.acked == 0       # in every replication
  - max(produce.stall) < 30 s
  - max(lag.time) < 1 min         # `kafkasim metrics` lists what can be judged
