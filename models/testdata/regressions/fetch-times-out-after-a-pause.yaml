# A consumer that was once paused must still notice a dead leader. Its fetch times out after about 21 s,
# and the group then needs at most a metadata refresh and a rebalance of a few seconds. The pause itself
# lasts 25 s. The consumer used to wait for its periodic metadata refresh, after 5 min.
# model: batch
scenario: fetch-times-out-after-a-pause
duration: 8 min
runs: 6
cluster: {brokers: 3, controllers: 3}
topics: [{name: events, partitions: 1, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 5/s, record_size: 1 KiB}]
consumers: [{group: readers, topics: [events], client: franz-go, members: 1, processing: 1 ms}]
faults:
  - {at: 30 s, kind: consumer_pause, target: member 1 of readers, duration: 25 s}
  - {at: 90 s, kind: machine_loss, target: leader of events-0}
expect:
  - max(lag.time) > 20 s
  - max(lag.time) < 70 s
