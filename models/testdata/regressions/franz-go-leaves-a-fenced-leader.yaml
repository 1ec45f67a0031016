# Broker 1 is fenced, but still takes writes that no follower fetches. The first times out after 10 s. The metadata
# that franz-go then requests lacks the broker, so it closes the connection instead of waiting for four more timeouts.
# Four real runs stalled for 10.0 to 10.8 s. If the old leader answers that request, as one in three does, the
# producer waits for all five timeouts and one more, so the mean is near 10 s * 2/3 + 60 s / 3.
# model: batch
scenario: franz-go-leaves-a-fenced-leader
duration: 90 s
runs: 16
cluster: {brokers: 3, controllers: 1}
topics: [{name: events, partitions: 3, replication_factor: 3}]
producers:
  - {name: app, topic: events, client: franz-go, rate: 100/s, record_size: 200 B, keys: {count: 100}, config: {acks: all}}
faults:
  - {at: 5 s, kind: partition, between: [[broker 1], [controllers]], duration: 80 s}
expect:
  - min(produce.stall) > 10 s
  - min(produce.stall) < 11 s
  - mean(produce.stall) < 45 s
