# Scenarios whose fix must meet their objective. readCases in cases_test.go describes the comments.
---
# long: true
# fix: producers.glue.config.
scenario: bulk-load
duration: 20 s
runs: 1
cluster: {brokers: 3, racks: 3, hardware: kafka.m5.2xlarge}
topics: [{name: bulk, partitions: 30, replication_factor: 3}, {name: pay, partitions: 6, replication_factor: 3}]
producers:
  - {name: glue, topic: bulk, instances: 16, record_size: 4 KB, config: {batch.size: 131072, linger.ms: 0}, rate: {shape: steps, steps: [{at: 0 s, rate: 0/s}, {at: 5 s, rate: 200 MB/s}, {at: 15 s, rate: 0/s}]}}
  - {name: card, topic: pay, rate: 200/s, record_size: 1 KB}
objectives: ["max(produce.latency{topic=pay}) < 30 ms"]
---
# long: true
# fix: topics.t.partitions= consumers.g.members=
scenario: deploy
duration: 3 h
runs: 2
cluster: {brokers: 3}
topics: [{name: t, partitions: 48, replication_factor: 3}]
producers: [{name: api, topic: t, record_size: 1100 B, rate: 3000/s, keys: {count: 2000000}}]
consumers:
  - {group: g, topics: [t], client: librdkafka, members: 24, startup: 20 s, processing: {time: 5 ms, batch: 500}, config: {enable.auto.commit: false}}
faults:
  - {at: 10 min, kind: slow_downstream, target: members of g, factor: 5, duration: 1 h}
  - {at: 15 min, kind: rolling_restart, target: members of g}
objectives: [max(lag.time) < 10 min]
---
# fix: producers.mm2.config.batch.size=
# models: flow
scenario: mirror-beside-its-source
duration: 20 min
runs: 2
clusters: {src: {brokers: 3}, dst: {brokers: 3}}
links: [{between: [src, dst], rtt: 100 ms}]
topics:
  - {name: feed, cluster: src, partitions: 3, replication_factor: 3}
  - {name: feed, cluster: dst, partitions: 3, replication_factor: 3}
producers: [{name: app, topic: feed, cluster: src, rate: 2500/s, record_size: 2 KB}]
consumers: [{group: mm2, cluster: src, topics: [feed], framework: connect, members: 3, processing: 0.02 ms, location: src, forward: {topic: feed, cluster: dst}}]
objectives: [max(lag.time) < 1 min]
---
# models: batch flow
# fix: consumers.g.config.auto.offset.reset=earliest
scenario: grow-topic
duration: 8 min
runs: 3
cluster: {brokers: 3}
topics: [{name: ev, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: ev, instances: 8, rate: 20/s, record_size: 1 KiB, keys: {count: 100000}}]
consumers: [{group: g, topics: [ev], members: 3, processing: 1 ms}]
faults: [{at: 2 min, kind: add_partitions, topic: ev, partitions: 12}]
objectives: [records.lost.skipped == 0]
---
# fix: consumers.g.processing.batch=100
scenario: poll-limit
duration: 2 h
runs: 1
cluster: {brokers: 3}
topics: [{name: t, partitions: 48, replication_factor: 3}]
producers: [{name: api, topic: t, record_size: 1100 B, rate: 3000/s}]
consumers:
  - {group: g, topics: [t], client: librdkafka, members: 24, processing: {time: 5 ms, batch: 500}, config: {enable.auto.commit: false, session.timeout.ms: 10000, max.poll.interval.ms: 10000}}
faults: [{at: 10 min, kind: slow_downstream, target: members of g, factor: 5, duration: 1 h}]
objectives: [max(lag.time) < 10 min]
---
# fix: consumers.g.config.max.poll.interval.ms= consumers.g.config.max.poll.records=1
scenario: slow-record
duration: 10 min
runs: 2
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: api, topic: t, record_size: 1 KiB, rate: 2/min}]
consumers: [{group: g, topics: [t], members: 1, processing: 10 s, config: {max.poll.interval.ms: 6000}}]
objectives: [max(lag.time) < 2 min]
---
# fix: producers.api.config.batch.size=
scenario: sticky-runs
duration: 10 min
runs: 2
cluster: {brokers: 3}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers: [{name: api, topic: t, record_size: 200 B, rate: 3/s}]
consumers: [{group: g, topics: [t], members: 6, processing: 1 s}]
objectives: [max(lag.time) < 30 s]
---
# long: true
# fix: cluster.hardware.disk=
# priced: true
# alternative: topics.payments.config.retention.ms=
scenario: black-friday
duration: 48 h
runs: 1
cluster: {brokers: 6, racks: 3, controllers: 3, logs: full, hardware: {profile: kafka.m7g.2xlarge, disk: 2000 GiB}}
topics: [{name: payments, partitions: 60, replication_factor: 3, config: {retention.ms: 259200000, min.insync.replicas: 2}}]
producers: [{name: app, topic: payments, record_size: 1 KB, rate: {shape: diurnal, peak: 15 MB/s, peak_to_trough: 3, bursts: [{at: 12 h, factor: 3, rise: 1 h, hold: 24 h, decay: 2 h}]}}]
consumers: [{group: g, topics: [payments], members: 30, processing: 0.1 ms}]
objectives: [max(produce.stall) < 30 s]
---
# models: batch flow
# fix: consumers.net.config.enable.auto.commit=true
scenario: five-at-a-time
duration: 30 s
runs: 1
cluster: {brokers: 3, racks: 3, hardware: {profile: m5.xlarge, rtt_cross_rack: 2 ms, rtt_cross_rack_p99: 4 ms}}
topics: [{name: ev, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: ev, rate: 5000/s, record_size: 300 B}]
consumers: [{group: net, client: librdkafka, topics: [ev], members: 1, processing: {time: 0.01 ms, batch: 5}, config: {enable.auto.commit: false}}]
objectives: [max(lag.time) < 10 s]
---
# fix: producers.app.config.linger.ms=
scenario: small-requests
duration: 1 min
runs: 6
cluster: {brokers: 3, racks: 3, hardware: {profile: m5.xlarge, rtt_cross_rack: 5 ms, rtt_cross_rack_p99: 8 ms}}
topics: [{name: ev, partitions: 1, replication_factor: 3}]
producers: [{name: app, client: librdkafka, topic: ev, rate: 1000/s, record_size: 500 B, config: {acks: all, linger.ms: 1}}]
objectives: [p99(produce.latency) < 1 s]
---
# fix: topics.jobs.replication_factor=3 cluster.brokers=3 cluster.racks=3
# alternative: topics.jobs.config.min.insync.replicas=1
scenario: two-brokers
duration: 3 min
runs: 2
cluster: {brokers: 2, racks: 2, config: {min.insync.replicas: 2, offsets.topic.replication.factor: 2}}
topics: [{name: jobs, partitions: 2, replication_factor: 2}]
producers: [{name: web, topic: jobs, rate: 20/s, record_size: 2 KB}]
faults: [{at: 20 s, kind: broker_stop, target: broker 1, duration: 90 s}]
objectives: [max(produce.stall) < 30 s]
---
# fix: topics.marks.config.segment.ms=3600000
scenario: slow-start
duration: 24 h
runs: 2
cluster: {logs: empty, brokers: 3}
topics:
  - {name: events, partitions: 16, replication_factor: 3}
  - {name: marks, partitions: 1, replication_factor: 3, config: {cleanup.policy: compact}}
producers:
  - {name: relay, topic: events, rate: 1000/s, record_size: 1 KB}
  - {name: writer, topic: marks, rate: 100/s, record_size: 120 B, keys: {count: 64}}
consumers: [{group: forwarder, topics: [events], members: 1, processing: 0.3 ms, state: {changelog: marks, restore: 2 MB/s}}]
faults: [{at: 20 h, kind: consumer_crash, target: member 1 of forwarder, duration: 10 s}]
objectives: [max(lag.time) < 2 min]
---
# models: flow
# fix: consumers.ledger.
scenario: wrong-why
duration: 10 min
runs: 6
cluster: {brokers: 3}
topics: [{name: a, partitions: 4, replication_factor: 3}, {name: b, partitions: 4, replication_factor: 3}]
producers: [{name: pa, topic: a, rate: 50/s, record_size: 1 KB}, {name: pb, topic: b, rate: 1000/s, record_size: 1 KB}]
consumers:
  - {group: ledger, topics: [a], members: 2, processing: 1 ms}
  - {group: other, topics: [b], members: 2, processing: 0.1 ms}
faults:
  - {at: 62 s, kind: consumer_crash, target: member 1 of ledger, duration: 1 min}
  - {at: 303 s, kind: consumer_crash, target: member 1 of other, duration: 1 min}
objectives: ['records.duplicated.consumed{group=ledger} == 0']
---
# long: true
# fix: cluster.config.offsets.topic.replication.factor=3
scenario: coordinator
duration: 80 s
runs: 4
cluster: {brokers: 3, config: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1}}
topics: [{name: events, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 200/s, record_size: 1 KiB}]
consumers: [{group: billing, topics: [events], members: 2, client: franz-go, processing: {time: 0.5 ms}}]
faults: [{at: 15 s, kind: broker_crash, target: broker 1, duration: 50 s}]
objectives: [max(lag.time) < 10 s]
---
# fix: consumers.g.autoscaler.max=12
# then: consumers.g.autoscaler.
scenario: keda
duration: 3 h
runs: 2
cluster: {brokers: 3}
topics: [{name: a, partitions: 24, replication_factor: 3}]
producers: [{name: web, topic: a, record_size: 100 B, rate: {shape: steps, steps: [{at: 0 s, rate: 300/s}, {at: 30 min, rate: 2200/s}, {at: 150 min, rate: 300/s}]}}]
consumers:
  - group: g
    topics: [a]
    concurrency: 2
    startup: 20 s
    protocol: cooperative
    processing: {time: 8 ms}
    autoscaler: {kind: keda, min: 3, max: 10, lag_threshold: 10000, behavior: {scaleUp: {policies: [{type: Pods, value: 1, periodSeconds: 180}]}}}
objectives: [max(lag.time) < 2 min]
---
# fix: topics.a.replication_factor=3
scenario: stall
duration: 60 s
runs: 2
cluster: {brokers: 3, config: {offsets.topic.num.partitions: 1}}
topics: [{name: a, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 2}}, {name: b, partitions: 1, replication_factor: 3}]
producers: [{name: web, topic: a, rate: 10/s, record_size: 1 KiB, keys: {count: 100}, config: {delivery.timeout.ms: 35000}}]
faults: [{at: 2 s, kind: broker_crash, target: broker 2, duration: 50 s}]
objectives: [max(produce.stall) < 20 s]
---
# fix: topics.clicks.replication_factor=3 topics.payments.config.min.insync.replicas=2
scenario: zone
duration: 110 s
runs: 3
cluster: {brokers: 3, racks: 3, controllers: 3, config: {offsets.topic.num.partitions: 1}}
topics:
  - {name: clicks, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 2}}
  - {name: payments, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 3}}
producers:
  - {name: web, topic: clicks, rate: 10/s, record_size: 1 KiB, keys: {count: 100}}
  - {name: till, topic: payments, rate: 10/s, record_size: 1 KiB, keys: {count: 100}}
faults: [{at: 5 s, kind: rack_loss, target: rack 1, duration: 90 s}]
objectives: [max(produce.stall) < 1 min]
---
# fix: producers.mirror.config.max.request.size=
# models: batch flow
scenario: mirror-fails-on-a-large-record
duration: 2 min
runs: 2
clusters: {src: {brokers: 3}, dst: {brokers: 3}}
topics:
  - {name: docs, cluster: src, partitions: 2, replication_factor: 3, config: {max.message.bytes: 10000000}}
  - {name: copy, cluster: dst, partitions: 2, replication_factor: 3, config: {max.message.bytes: 10000000}}
producers: [{name: app, topic: docs, rate: 30/s, record_size: {mean: 100 KiB, p99: 700 KiB}, config: {max.request.size: 10000000}}]
consumers: [{group: mirror, framework: connect, topics: [docs], members: 2, processing: 0.1 ms, forward: {topic: copy, cluster: dst}}]
objectives: [max(lag.time) < 1 min]
---
# models: batch
# fix: consumers.mm2.delivery=exactly_once consumers.ledger.config.isolation.level=read_committed
scenario: mirror-writes-twice
runs: 3
duration: 40 s
cluster: {brokers: 3}
topics: [{name: east, partitions: 4, replication_factor: 3}, {name: west, partitions: 4, replication_factor: 3}]
producers: [{name: relay, topic: east, rate: 20/s, record_size: 1 KB}]
consumers:
  - {group: mm2, topics: [east], framework: connect, members: 2, processing: 0.05 ms, forward: west, config: {session.timeout.ms: 6000}}
  - {group: ledger, topics: [west], members: 2, processing: 1 ms}
faults: [{at: 20 s, kind: consumer_crash, target: member 1 of mm2, duration: 10 s}]
objectives: [records.duplicated.produced == 0]
---
# models: batch flow
# fix: consumers.ledger.deduplicate=true
scenario: two-routes
runs: 2
duration: 10 s
cluster: {brokers: 3}
topics: [{name: east, partitions: 4, replication_factor: 3}, {name: west, partitions: 4, replication_factor: 3}]
producers: [{name: relay, topic: east, rate: 20/s, record_size: 1 KB}]
consumers:
  - {group: mm2, topics: [east], framework: connect, members: 2, processing: 0.05 ms, forward: west, config: {session.timeout.ms: 6000}}
  - {group: ledger, topics: [east, west], members: 2, processing: 1 ms}
objectives: ['records.duplicated.consumed{group=ledger} == 0']
---
# models: batch flow
# fix: consumers.ledger.deduplicate=true
scenario: failover-repeats-records
duration: 60 s
runs: 2
clusters: {east: {brokers: 3}, west: {brokers: 3}}
topics:
  - {name: t, cluster: east, partitions: 1, replication_factor: 3}
  - {name: t, cluster: west, partitions: 1, replication_factor: 3}
producers: [{name: app, topic: t, cluster: east, rate: 20/s, record_size: 100 B, standby: {topic: t, after: 5 s}}]
consumers:
  - {group: ledger, cluster: east, topics: [t], members: 1, processing: 1 ms}
  - {group: mm2, cluster: east, topics: [t], framework: connect, members: 1, processing: 0.05 ms, forward: {topic: t, cluster: west}}
faults:
  - {at: 30 s, kind: machine_loss, target: cluster east}
  - {at: 30 s, kind: group_switch, target: members of ledger, offsets: translated, every: 10 s, duration: 10 s}
objectives: ['records.duplicated.consumed{group=ledger} == 0']
---
# models: batch flow
# fix: faults.1.every=
scenario: failover-from-an-old-checkpoint
duration: 160 s
runs: 3
clusters: {east: {brokers: 3}, west: {brokers: 3}}
topics:
  - {name: t, cluster: east, partitions: 1, replication_factor: 3}
  - {name: t, cluster: west, partitions: 1, replication_factor: 3}
producers: [{name: app, topic: t, cluster: east, rate: 50/s, record_size: 100 B, standby: {topic: t, after: 5 s}}]
consumers:
  - {group: ledger, cluster: east, topics: [t], members: 1, processing: 1 ms}
  - {group: mm2, cluster: east, topics: [t], framework: connect, members: 1, processing: 0.05 ms, forward: {topic: t, cluster: west}}
faults:
  - {at: 130 s, kind: machine_loss, target: cluster east}
  - {at: 130 s, kind: group_switch, target: members of ledger, offsets: translated, duration: 10 s}
objectives: ['max(records.duplicated.consumed{group=ledger}) < 800']
---
# models: batch flow
# fix: faults.1.duration=
scenario: slow-failover
duration: 160 s
runs: 2
clusters: {east: {brokers: 3}, west: {brokers: 3}}
topics:
  - {name: t, cluster: east, partitions: 1, replication_factor: 3}
  - {name: t, cluster: west, partitions: 1, replication_factor: 3}
producers: [{name: app, topic: t, cluster: east, rate: 5/s, record_size: 100 B, standby: {topic: t, after: 5 s}}]
consumers:
  - {group: ledger, cluster: east, topics: [t], members: 1, processing: 1 ms}
  - {group: mm2, cluster: east, topics: [t], framework: connect, members: 1, processing: 0.05 ms, forward: {topic: t, cluster: west}}
faults:
  - {at: 20 s, kind: machine_loss, target: cluster east}
  - {at: 20 s, kind: group_switch, target: members of ledger, offsets: translated, every: 5 s, duration: 2 min}
objectives: [max(rto.consumers) < 1 min]
---
# fix: producers.mm2.config.batch.size=
# models: batch
# long: the mirror copies 5 MB/s
scenario: mirror-beside-its-source-briefly
duration: 1 min
runs: 2
clusters: {src: {brokers: 3}, dst: {brokers: 3}}
links: [{between: [src, dst], rtt: 100 ms}]
topics:
  - {name: feed, cluster: src, partitions: 3, replication_factor: 3}
  - {name: feed, cluster: dst, partitions: 3, replication_factor: 3}
producers: [{name: app, topic: feed, cluster: src, rate: 2500/s, record_size: 2 KB}]
consumers: [{group: mm2, cluster: src, topics: [feed], framework: connect, members: 3, processing: 0.02 ms, location: src, forward: {topic: feed, cluster: dst}}]
objectives: [max(lag.time) < 5 s]
---
# long: true
# fix: consumers.workers.config.enable.auto.commit=true
# models: batch
scenario: commits-load-the-coordinator
duration: 2 s
runs: 2
cluster: {brokers: 6, racks: 3, hardware: m5.large}
topics: [{name: events, partitions: 120, replication_factor: 3}]
producers: [{name: app, topic: events, instances: 4, rate: 20000/s, record_size: 300 B, config: {linger.ms: 50}}]
consumers:
  - {group: workers, topics: [events], members: 120, processing: 0.5 ms, commit: after_each_poll,
     config: {max.poll.records: 1, enable.auto.commit: false}}
objectives: [broker.utilization.peak < 60 %]
---
# fix: producers.app.config.batch.size=
# models: batch
scenario: open-batches-fill-the-buffer
duration: 3 s
runs: 2
cluster: {brokers: 3, racks: 3, hardware: m5.2xlarge}
topics: [{name: events, partitions: 120, replication_factor: 3}]
producers:
  - {name: app, topic: events, rate: 2000/s, record_size: 500 B, keys: {count: 100000},
     config: {acks: 1, batch.size: 1000000, linger.ms: 100, max.block.ms: 0}}
objectives: [records.lost.buffer == 0]
---
# fix: consumers.g.config.RebalanceTimeout=
scenario: short-rebalance-timeout
duration: 40 s
runs: 6
cluster: {brokers: 3}
topics: [{name: t, partitions: 8, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 40/s, record_size: 100 B, keys: {count: 1000}}]
consumers: [{group: g, topics: [t], client: kafka-go, members: 8, processing: 10 ms, config: {RebalanceTimeout: 1s, CommitInterval: 1s}}]
faults: [{at: 5 s, kind: consumer_stop, target: member 1 of g, duration: 10 s}]
objectives: [max(rebalances) < 3]
---
# The lag comes from processing, but the pause from a rebalance that waits for long jobs.
# fix: consumers.g.config.group.instance.id=
scenario: restart-beside-long-jobs
duration: 90 s
runs: 6
cluster: {brokers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 30/min, record_size: 100 B, keys: {count: 1000}}]
consumers: [{group: g, topics: [t], members: 3, processing: 30 s, config: {max.poll.records: 1, session.timeout.ms: 10000}}]
faults: [{at: 40 s, kind: consumer_crash, target: member 1 of g, duration: 3 s}]
objectives: [max(rebalance.pause) < 8 s]
---
# The autoscaler removes consumers that the load needs, and then adds them again.
# fix: consumers.g.autoscaler.min=
# long: yes
scenario: flapping-thresholds
duration: 10 min
runs: 6
cluster: {brokers: 3}
topics: [{name: t, partitions: 12, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 10/s, record_size: 100 B, keys: {count: 100000}}]
consumers:
  - {group: g, topics: [t], members: 6, processing: 500 ms, config: {max.poll.records: 5}, startup: 30 s,
     autoscaler: {kind: threshold, metric: lag, scale_up_above: 20, scale_down_below: 15, increment: 2, decrement: 2,
                  cooldown: 90 s, min: 2, max: 12}}
objectives: [rebalances < 2]
