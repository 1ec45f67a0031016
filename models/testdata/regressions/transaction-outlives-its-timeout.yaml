# The producer commits every 90 s, but the coordinator aborts each transaction after 60 to 70 s
# (transaction.timeout.ms plus up to one check interval). A read_committed consumer gets nothing.
# Of 18,000 records, those of the last transaction (70 s, 3,500) may still be open at the end.
scenario: transaction-outlives-its-timeout
duration: 6 min
replications: 2
cluster: {brokers: 3}
topics: [{name: out, partitions: 3, replication_factor: 3}]
producers: [{name: job, topic: out, rate: 50/s, record_size: 1 KB, transactions: {every: 90 s}}]
consumers: [{group: ledger, topics: [out], members: 1, processing: {time: 1 ms}, config: {isolation.level: read_committed}}]
expect:
  - records.delivered == 0
  - min(records.lost.expired) > 14000
  - records.lost.client_crash == 0
