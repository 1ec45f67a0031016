scenario: services
duration: 1 min
cluster: {brokers: 3}
topics: [{name: plays, partitions: 3, replication_factor: 3}]
producers: [{name: web, topic: plays, rate: 1/s, record_size: 1 KiB}, {name: api, rate: 5/s}]
services:
  cassandra: {threads: 8, time: {median: 10 ms}, timeout: 1 s}
  evcache: {threads: 8, time: {median: 10 ms, p99: 5 ms}, answers: acknowledged}
  api: {threads: 8, time: 1 ms, calls: [casandra], publishes: play}
  web: {threads: 8, time: 1 ms, publishes: plays}
  here: {threads: 8, time: 1 ms, calls: [there]}
  there: {threads: 8, time: 1 ms, calls: [here]}
requests:
  - {name: devices, to: apis, rate: 100/s}
consumers: [{group: g, topics: [plays], members: 1, processing: {time: 1 ms, calls: [store]}}]
faults:
  - {at: 1 s, kind: service_slow, target: instance 3 of cassandra, factor: 50}
  - {at: 1 s, kind: service_slow, target: cassandra}
  - {at: 1 s, kind: service_crash, target: store}
  - {at: 1 s, kind: service_errors, target: broker 1, share: 5 %}
objectives:
  - requests.availability{caller=phones} >= 99.9 %
