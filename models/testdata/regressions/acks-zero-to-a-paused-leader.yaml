# model: batch
# The paused broker reads nothing, so each producer writes only until its socket is full: 356 records
# for Java, and 1,024 for the others. Each then times out, finds the new leader and sends the rest.
scenario: acks-zero-to-a-paused-leader
duration: 80 s
runs: 2
cluster: {brokers: 3}
topics: [{name: ev, partitions: 1, replication_factor: 3}]
producers:
  - {name: java, client: java, topic: ev, rate: 100/s, record_size: 1 KiB, config: {acks: 0}}
  - {name: kgo, client: franz-go, topic: ev, rate: 100/s, record_size: 1 KiB, config: {acks: 0, compression.type: none}}
  - {name: rdkafka, client: librdkafka, topic: ev, rate: 200/s, record_size: 1 KiB, config: {acks: 0}}
faults: [{at: 5 s, kind: broker_pause, target: leader of ev-0}]
expect:
  - records.lost.unconfirmed{producer=java} < 360
  - records.lost.unconfirmed{producer=kgo} < 1030
  - records.lost.unconfirmed{producer=rdkafka} < 1030
  - min(records.delivered) > 29000
