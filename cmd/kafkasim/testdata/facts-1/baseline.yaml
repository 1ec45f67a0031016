# Baseline of accepted results, written by `kafkasim check --update-baseline`.
# Guarantees and figures are listed for reviewers. Verdicts are reused while nothing changes.
baseline: 1
scenarios:

- scenario: year
  source: year.yaml
  guarantees:
  - "p → t: an acknowledged record may have only 1 replica, and is lost if that broker fails"
  - "p → t: losing a rack may lose acknowledged records"
  - "p → t: while a broker is down, writes stop on the partitions that have a replica there"
  - "p → t: the brokers have no racks, so all replicas may be in the same rack"
  - "p → t: a power failure may lose acknowledged records whose only replica is not yet flushed to disk"
  - "topic t: the elected leader has all committed records, unless all in-sync and eligible replicas fail, which may be only 1 broker"
  - "producer p: retries never duplicate a record"
  - "producer p: retries never reorder the records of a partition"
  - "topic t: records are retained for 7 days"
  figures:
    records.generated: "31,536,000"
    produce.availability: "99.99927 %"
    produce.stall: "17.23 s"
    consumers.time: "0 member-s"
    durability.stored.nines: "15"
    durability.acked.nines: "15"
    durability.end_to_end.nines: "15"
  verdicts:
    build: "0.1.0"
    flags:
    - "--metric=produce.latency p98"
    runs: 10
    objectives: 1
    met: 0
    findings:
    - message: "max(produce.stall) < 1 s does not hold: it is 17.23 s"
      detail: "exceeded in 10 of 10 runs"
      fails: true
    unmatched_metrics:
    - "produce.latency p98"
    year:
    - {label: Nines, text: "over 12 for stored records"}
    - {label: Lost, text: "0 stored records per year"}
    coverage: "The estimate covers broker failures. It leaves out the loss or outage of a whole region; machine, disk, zone, network and producer failures; and human error."
    checksum: "fa976c709d31f73b"
  text: |
    scenario: year
    duration: 8760 h
    runs: 10
    cluster: {brokers: 1}
    topics: [{name: t, partitions: 1, replication_factor: 1}]
    producers: [{name: p, topic: t, rate: 1/s, record_size: 100 B}]
    faults: [{process: exponential, mtbf: 500 h, each: broker, kind: broker_crash, duration: 10 s}]
    objectives: [max(produce.stall) < 1 s]
complete: true
