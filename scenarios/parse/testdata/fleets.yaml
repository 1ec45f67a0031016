scenario: fleets
duration: 24 h
clusters:
  cloud: {brokers: 6, racks: 3}
  own: {brokers: 3}
topics:
  - {name: events, cluster: cloud, partitions: 4, replication_factor: 3}
faults:
  - {fleet: aws_ebs, rates: high, cluster: cloud}
  - {at: 1 h, kind: broker_crash, target: broker 1, cluster: cloud, duration: 20 s}
  - {fleet: own_hdd, cluster: own}
  - {process: exponential, mtbf: 4000 h, each: cluster, together: 2, within: 2 min, kind: broker_stop, duration: 10 min}
  - {process: exponential, mtbf: 4000 h, each: rack, together: 50 %, emptied: 1 %, kind: machine_loss, duration: 5 h}
  - {process: exponential, mtbf: 4000 h, each: cluster, together: copies, kind: disk_loss, duration: 10 min}
