# Baseline of accepted results, written by `kafkasim check --update-baseline`.
# Guarantees and figures are listed for reviewers. Verdicts are reused while nothing changes.
baseline: 2
scenarios:

- scenario: checked
  source: checked.yaml
  guarantees:
  - "p → t: an acknowledged record has at least 2 replicas, so it survives the permanent loss of 1 broker, unless the other in-sync and eligible replicas crash too"
  - "p → t: the brokers have no racks, so all replicas may be in the same rack"
  - "p → t: writes continue while 1 broker is down"
  - "p → t: the brokers have no racks, so all replicas may be in the same rack"
  - "p → t: acknowledged records survive a power failure on one machine, unless the other in-sync and eligible replicas crash too"
  - "topic t: the elected leader has all committed records, unless all in-sync and eligible replicas fail, which may be only 2 brokers"
  - "producer p: retries never duplicate a record"
  - "producer p: retries never reorder the records of a partition"
  - "topic t: records are retained for 7 days"
  model: batch
  figures:
    consumers.time: 0 member-s
    durability.acked: 100 %
    durability.end_to_end: 100 %
    produce.availability: 100 %
    produce.latency p99: 10.39 ms
    produce.stall: 10.23 ms
    records.generated: "49.5"
  text: |
    scenario: checked
    duration: 5 s
    runs: 2
    cluster: {brokers: 3}
    topics: [{name: t, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 2}}]
    producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KB, config: {file: app.properties}}]
  files:
  - name: app.properties
    text: |
      linger.ms=7

complete: true
