scenario: no-topics
duration: 1 min
clusters: {main: {brokers: 3}, standby: {brokers: 3}}
producers:
  - {name: app, topic: events, rate: 10/s, record_size: 1 KiB, standby: {topic: events}}
faults:
  - {at: 1 s, kind: evacuation, target: cluster main, to: cluster standby}
