# Question: How do tenants affect each other?
#
# A backfill reads a topic from the beginning while the live group is being redeployed.
#
# What happens:
# - The live group is down for 20 s, and the page cache holds the last 28 s. On its own, the group
#   would catch up from memory in a second.
# - The backfill's disk reads evict the oldest cached pages. The live group's records are no longer
#   cached, so it competes for the same disks.
#
# Look at lag.drain{group=live} and broker.utilization.peak{resource=disk}. backfill-quota is the
# same scenario with a quota.
#
# Try:
#   --set faults.0.duration=90s
#       The backfill starts after the live group has caught up.
scenario: backfill
description: A backfill evicts recent records from the page cache, so a slightly lagging group has to read them from disk.
duration: 95 s
drain: 90 s
replications: 6
seed: 1

cluster:
  brokers: 3
  controllers: 1
  # A page cache for 28 s of records represents the hours that a real broker holds. The burst
  # credits are used up.
  hardware: {profile: m5.large-gp3, page_cache: 700 MB, disk_burst: 81.25 MB/s, disk_credit: 0 s}

topics: [{name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: apps, topic: events, instances: 2, rate: 25 MB/s, record_size: 510 KiB, config: {acks: 1}}]

consumers:
  - {group: live, topics: [events], members: 2, processing: {time: 1 ms}}
  - {group: backfill, topics: [events], members: 6, processing: {time: 1 ms}}

faults:
  # The backfill is modelled as a group that starts late.
  - {at: 1 s, kind: consumer_stop, target: members of backfill, duration: 74 s}
  - {at: 65 s, kind: consumer_stop, target: members of live, duration: 15 s}

objectives:
  # Fails. backfill-quota passes.
  - max(lag.drain{group=live}) < 3 s

expect:
  # 500 MB from three disks, each of which can read about 50 MB/s besides its writes and also
  # serves the backfill.
  - min(lag.drain{group=live}) > 3 s
