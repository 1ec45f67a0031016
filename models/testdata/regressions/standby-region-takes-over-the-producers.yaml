# The producer goes down with us, and instances in eu take over 30 s later. The 3,000 records of that
# time are lost, and the later ones are published locally, without the round trip of 100 ms.
# Without a mirror, the standby also lacks the 100/s x 5 min = 30,000 records from before the failure.
# No group has read them, so they are lost with us.
# model: flow
scenario: standby-region-takes-over-the-producers
duration: 20 min
replications: 1
clusters:
  us: {brokers: 3}
  eu: {brokers: 3}
links: [{between: [us, eu], rtt: 100 ms}]
topics:
  - {name: t, cluster: us, partitions: 3, replication_factor: 3}
  - {name: spare, cluster: eu, partitions: 3, replication_factor: 3}
producers: [{name: p, topic: t, location: us, rate: 100/s, record_size: 1 KB, standby: {topic: spare, after: 30 s}}]
faults: [{at: 5 min, kind: machine_loss, target: cluster us}]
expect:
  - min(records.lost.client_crash) >= 3000
  - max(records.lost.client_crash) < 3100
  - records.lost.expired == 0
  - min(rpo.records) >= 33000
  - max(rpo.records) < 33100
  - min(rpo.no_mirror) >= 29900
  - min(records.lost.acked) >= 29900
  - max(records.lost.acked) <= 30000
  - min(rpo.time) > 329 s
  - max(rto.producers) < 31 s
  - max(produce.latency) < 100 ms
  - max(produce.stall) < 31 s
