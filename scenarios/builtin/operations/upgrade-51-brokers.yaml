# Question: How do maintenance operations affect a cluster?
#
# 51 brokers in three racks are upgraded one at a time, and one crashes during the upgrade.
#
# What happens: the operator waits for the crashed broker to return and catch up. A script with a
# fixed pause would continue, and take down a second replica of partitions that have already lost
# one. A broker starts in 5 s here. Set your own startup time in the hardware, such as clean_load:
# 2 min.
#
# Look at restart.time and under_min_isr.time.
#
# Try:
#   --set cluster.operator.restart="{pause: 1 s}"
scenario: upgrade-51-brokers
description: A broker crashes during a rolling upgrade of 51 brokers, and the operator waits for it.
duration: 15 min
drain: 30 s
warmup: 5 s
replications: 6
seed: 1

cluster:
  brokers: 51
  controllers: 3
  racks: 3
  hardware: m7g.xlarge
  operator: {restart: in_sync}

topics:
  - {name: events, partitions: 51, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - {name: apps, topic: events, rate: 20/s, record_size: 1 KiB}

faults:
  - {at: 10 s, kind: rolling_restart}
  - {at: 3 min, kind: broker_crash, target: broker 2, duration: 3 min}

objectives:
  - max(restart.time) < 15 min

expect:
  - records.lost.acked == 0
  # 51 times the 9 s for which a broker's ID stays registered, plus the 3 min outage.
  - min(restart.time) > 10 min
  - max(restart.time) < 15 min
