# Question: How do tenants affect each other?
#
# This is the scenario backfill with a quota of 15 MB/s per broker.
#
# What happens:
# - A fetch over the quota gets an empty response with a throttle time, and reads nothing from disk.
# - The backfill therefore evicts only 15 MB/s from each page cache. The live group's records are
#   still cached when it returns.
#
# Compare lag.drain{group=live} with that of the backfill, which now takes longer.
#
# Try:
#   --set cluster.config.quota.window.num=11
#       With Kafka's default, ten seconds of quota can be used in one burst.
scenario: backfill-quota
description: A quota slows down a backfill, so recent records stay in the page cache.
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
  config: {quota.window.num: 2}

topics: [{name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: apps, topic: events, instances: 2, rate: 25 MB/s, record_size: 510 KiB, config: {acks: 1}}]

consumers:
  - {group: live, topics: [events], members: 2, processing: {time: 1 ms}}
  - {group: backfill, topics: [events], members: 6, processing: {time: 1 ms}, config: {consumer_byte_rate: 15 MB/s}}

faults:
  # The backfill is modelled as a group that starts late.
  - {at: 1 s, kind: consumer_stop, target: members of backfill, duration: 74 s}
  - {at: 65 s, kind: consumer_stop, target: members of live, duration: 15 s}

objectives:
  - max(lag.drain{group=live}) < 3 s

expect:
  # 500 MB from the page cache, over 1,250 MB/s networks.
  - max(lag.drain{group=live}) < 3 s
  # Reading all 2,375 MB at 45 MB/s takes 53 s, and the quota windows allow a few of those
  # unthrottled.
  - min(throttled.time{group=backfill}) > 40 s
  - max(throttled.time{group=backfill}) < 65 s
