# The runs have no fault, but a lost disk destroys the only replica.
scenario: fraction
duration: 10 s
runs: 2
cluster: {brokers: 3, controllers: 3, zones: 3, hardware: i3en.2xlarge}
topics: [{name: ledger, partitions: 3, replication_factor: 1}]
producers: [{name: till, topic: ledger, rate: 20/s, record_size: 200 B}]
year: {faults: [{kind: disk_loss, process: exponential, each: broker, mtbf: 8000 h, duration: 5 min}]}
objectives:
  - durability.acked.nines{period=year} >= 1
