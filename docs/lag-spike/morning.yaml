scenario: morning
duration: 24 h
runs: 6
cluster: {brokers: 3, controllers: 3, zones: 3, hardware: m7g.xlarge}
topics: [{name: orders, partitions: 24, replication_factor: 3}]
producers:
  - {name: shop, topic: orders, rate: {shape: trace, file: traffic.csv}, record_size: 1 KiB}
consumers:
  - group: fulfilment
    topics: [orders]
    processing: {time: 12 ms}
    startup: 30 s
    config: {file: application.yml}
    autoscaler: {from: scaledobject.yaml}
objectives: [max(lag.time) < 5 min]
