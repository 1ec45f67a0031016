scenario: broken
duration: 1 min
clusters:
  one: {brokers: 3, racks: 3}
  two: {brokers: 3}
topics:
  - {name: events, cluster: one, partitions: 4, replication_factor: 3}
faults:
  - {fleet: aws_nvm}
  - {fleet: own_hdd, rates: worst}
  - {fleet: own_hdd, kind: broker_crash}
  - {fleet: aws_ebs, cluster: three}
  - {fleet: aws_ebs, cluster: two}
  - {fleet: own_hdd}
  - {process: exponential, mtbf: 4000 h, each: rack, kind: broker_crash, together: 1}
  - {process: exponential, mtbf: 4000 h, each: rack, kind: broker_crash, together: 120 %}
  - {process: exponential, mtbf: 4000 h, each: rack, kind: broker_crash, together: copies}
  - {process: exponential, mtbf: 4000 h, each: broker, kind: broker_crash, together: 50 %}
  - {process: exponential, mtbf: 4000 h, each: broker, kind: broker_crash, within: 2 min}
  - {process: exponential, mtbf: 4000 h, each: broker, kind: broker_crash, emptied: 5 %}
  - {process: exponential, mtbf: 4000 h, each: rack, kind: rack_loss, together: 2}
  - {at: 10 s, kind: broker_crash, target: broker 1, cluster: one, together: 2}
  - fleet
