scenario: proven-without-acks
duration: 60 s
cluster: {brokers: 3, controllers: 3}
topics: [{name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}, {name: mails, partitions: 1, replication_factor: 3}]
producers: [{name: shop, topic: orders, rate: 20/s, record_size: 1 KiB, client: kafka-go}, {name: mailer, topic: mails, rate: 1/s, record_size: 1 KiB}]
faults: [{at: 15 s, kind: broker_crash, target: broker 1, duration: 20 s}]
objectives: [records.lost.acked == 0]
