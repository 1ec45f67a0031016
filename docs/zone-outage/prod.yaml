scenario: prod
duration: 4 min
runs: 6
cluster: {from: kafka.yaml, racks: [a, b, c], hardware: m7g.xlarge, leaders: balanced}
topics: [{from: topics.yaml}]
producers:
  - {name: checkout, topic: orders, rate: 20/s, record_size: 2 KiB}
  - {name: web, topic: clickstream, rate: 60/s, record_size: 500 B, keys: {count: 10000}}
consumers:
  - {group: billing, topics: [orders], members: 3, zones: all, processing: {time: 5 ms}}
  - {group: analytics, topics: [clickstream], members: 6, zones: all, processing: {time: 1 ms}}
faults:
  - {at: 20 s, kind: zone_loss, target: zone a, duration: 3 min}
objectives:
  - records.lost.acked == 0
  - max(produce.stall) < 1 min
  - max(lag.time) < 90 s
