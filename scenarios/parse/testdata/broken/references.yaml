scenario: broken
duration: 1 min
cluster: {brokers: 3, racks: [east, west]}
topics:
  - {name: events, partitions: 4, replication_factor: 3}
producers:
  - {name: app, topic: event, rate: 1/s, record_size: 1 KiB}
  - {name: web, topic: zebra, cluster: primary, rate: 1/s, record_size: 1 KiB}
consumers:
  - {group: readers, topics: [evnts], members: 2, processing: {time: 1 ms}}
faults:
  - {at: 1 s, kind: broker_crash, target: broker 4}
  - {at: 1 s, kind: broker_crash, target: leader of events-4}
  - {at: 1 s, kind: broker_crash, target: leader of evnts-0}
  - {at: 1 s, kind: rack_loss, target: rack eest}
  - {at: 1 s, kind: controller_crash, target: controller 1}
  - {at: 1 s, kind: consumer_crash, target: member 3 of readers}
  - {at: 1 s, kind: consumer_crash, target: member 1 of reader}
  - {at: 1 s, kind: producer_crash, target: producer ap}
