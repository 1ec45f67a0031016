scenario: [broken]
duration: {minutes: 2}
cluster: three brokers
topics: events
producers:
  - app
  - {name: app, topic: [events], rate: [1/s], record_size: 1 KiB, config: acks=all}
consumers:
  group: g
faults: none
objectives:
  durability: high
