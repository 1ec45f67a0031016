# A consumer dies inside a transaction. The read_committed group downstream waits until the coordinator
# aborts it, 300 s later. The cause is the open transaction, and a shorter timeout reduces the lag.
scenario: dead-member-leaves-a-transaction-open
duration: 7 min
cluster: {brokers: 3}
topics: [{name: raw, partitions: 3, replication_factor: 3}, {name: priced, partitions: 3, replication_factor: 3}]
producers:
  - {name: app, topic: raw, rate: 100/s, record_size: 1 KB, keys: {count: 1000}}
  - {name: pricing, transactions: {every: 1 s}, config: {transaction.timeout.ms: 300000}}
consumers:
  - {group: pricing, topics: [raw], members: 3, processing: {time: 5 ms}, forward: priced, delivery: exactly_once}
  - {group: ledger, topics: [priced], members: 1, processing: {time: 1 ms}, config: {isolation.level: read_committed}}
faults: [{at: 30 s, kind: consumer_crash, target: member 1 of pricing}]
