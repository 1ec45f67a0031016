# model: flow
# A broker reads one request of a connection at a time, and needs more than 50 µs for each. The connection
# therefore carries fewer than 20,000 of the 100,000 records. The socket holds about 500 more and the
# queue 5,000, so librdkafka rejects the rest. Nothing fails, so no record that was sent is lost.
scenario: acks-zero-fills-the-socket
duration: 1 s
drain: 1 s
runs: 2
cluster: {brokers: 1}
topics: [{name: ev, partitions: 1, replication_factor: 1}]
producers:
  - name: app
    client: librdkafka
    topic: ev
    rate: 100000/s
    record_size: 2100 B
    config: {acks: 0, batch.num.messages: 1, queue.buffering.max.messages: 5000}
expect:
  - records.lost.buffer > 74000
  - records.lost.unconfirmed < 1
  - produce.stall < 100 ms
