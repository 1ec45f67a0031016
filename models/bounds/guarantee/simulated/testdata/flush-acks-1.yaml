# A follower without the newest records is elected, and the old leader truncates what it has flushed.
scenario: flush-acks-1
duration: 12 s
cluster: {brokers: 3, controllers: 3, zones: [a, b, c], hardware: m7g.xlarge}
topics: [{name: t, partitions: 3, replication_factor: 3, config: {flush.messages: 1}}]
producers: [{name: p, topic: t, instances: 4, rate: 1000/s, record_size: 200 B, keys: {count: 1000}, config: {acks: 1}}]
consumers: [{group: g, topics: [t], members: 1, processing: 0.05 ms}]
faults:
  - {at: 1 s, kind: network_delay, between: [[broker 1], [broker 2, broker 3]], delay: 20 ms, duration: 10 s}
  - {at: 5 s, kind: machine_loss, target: broker 1, duration: 15 s}
