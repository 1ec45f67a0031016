# Question: How long do writes stall?
#
# A lost machine does not close its connections. librdkafka waits for socket.timeout.ms (60 s) before
# it looks for the new leader, and keeps sending a third of the records to the old one. Once they
# fill its queue, every send fails immediately, also for the healthy partitions. The queue and the
# rate are both a fiftieth of a real case: the default of 100,000 records at 7,500 records/s.
#
# Look at produce.stall and records.lost.buffer. The objective passes with a shorter timeout:
#
#   --set producers.shop.config.socket.timeout.ms=10000
scenario: python-producer-stall
description: A broker's machine is lost, and the queue of a Python producer overflows while librdkafka waits a minute for a response.
duration: 80 s
replications: 30

cluster: {brokers: 3, controllers: 3, hardware: m7g.xlarge}
topics:
  - {name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - name: shop
    topic: orders
    rate: 150/s
    record_size: 500 B
    client: librdkafka
    config: {queue.buffering.max.messages: 2000}
faults:
  - {at: 10 s, kind: machine_loss, target: leader of orders-0}

objectives:
  - records.lost.buffer == 0
expect:
  # socket.timeout.ms, up to two of the client's scans of 1 s, and one retry backoff.
  - min(produce.stall) > 59.5 s
  - max(produce.stall) < 63 s
  # The queue is full after 2,000 / 50 = 40 s, which leaves 20 s × 150/s = 3,000 records.
  - min(records.lost.buffer) > 2000
  - max(records.lost.buffer) < 4500
