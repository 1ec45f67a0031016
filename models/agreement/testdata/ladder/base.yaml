# The first rung of the ladder in docs/years.md.
scenario: ladder
duration: 365 d
cluster: {brokers: 6, controllers: 3, zones: 3, hardware: i3en.xlarge, kafka: "4.3"}
topics:
  - {name: orders, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: shop, topic: orders, rate: 100/s, record_size: 1 KiB, config: {acks: all, linger.ms: 50}}
faults:
  - {fleet: aws_nvme, include: [network, producers], exclude: [human_error]}
objectives:
  - durability.stored.nines >= 9
