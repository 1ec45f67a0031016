# One mistake, one message.
scenario: follow-ups
duration: 1 min
cluster: {broker: 3}
topics:
  - {name: my topic, partitions: 3, replication_factor: 3}
producers:
  - {name: my app, topic: my topic, rate: 100/s, record_size: 1 KiB}
consumers:
  - {group: my group, topics: [my topic], members: 2, processing: {time: 1 ms}}
faults:
  - {at: 10 s, kind: broker_crash, target: leader of my topic-0}
  - {at: 20 s, kind: broker_crash, target: broker 2}
  - {at: 30 s, kind: consumer_crash, target: member 1 of my group}
  - {at: 40 s, kind: producer_crash, target: producer my app}
objectives:
  - max(produce.stall{topic=my topic}) < 5 s
