# Question: What is lost when a broker crashes or stops responding?
#
# Brokers crash at random times, so each run has different failures and overlaps.
#
# What happens: each of three brokers crashes every 5 minutes on average and returns after 30 s,
# which gives five or six crashes in 10 minutes. A real broker runs for months between crashes. The
# high rate lets 20 short runs cover what a cluster sees in years: single crashes, two brokers down
# together, and a crash while another broker is catching up.
#
# - acks=all loses nothing. Acknowledged records are on at least two brokers, and the page cache
#   survives a process crash. Writes stall while two brokers are down.
# - acks=1 loses records that a leader had acknowledged but no follower had fetched.
#
# If the whole ISR has crashed, the last leader is elected again when the brokers return. Kafka
# counts this as an unclean election, but nothing is lost, because its log is complete.
#
# Look at:
# - produce.stall, whose worst run is far above its mean.
# - records.lost.acked of both producers.
# - under_min_isr.time, which grows only while two brokers are down.
#
# Try:
#   --set faults.0.kind=machine_loss
#       The page cache is lost too.
#   --set faults.0.mtbf="2 min"
#       Outages overlap more often.
#   --set topics.orders.config.min.insync.replicas=1
scenario: crashes-at-random
description: Each of three brokers crashes every 5 minutes on average. acks=all loses nothing, but stalls while two are down.
duration: 10 min
drain: 2 min
replications: 20
seed: 1

cluster:
  kafka: "4.3"
  brokers: 3
  controllers: 3
  racks: 3
  hardware: container

topics:
  - {name: orders, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: views, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - {name: orders, topic: orders, rate: 20/s, record_size: 1 KiB}
  - {name: views, topic: views, rate: 20/s, record_size: 1 KiB, config: {acks: 1}}

faults:
  - {process: exponential, mtbf: 5 min, each: broker, kind: broker_crash, duration: 30 s}

objectives:
  - P(records.lost.acked{producer=orders} > 0) < 20 %   # the best that 20 runs can show
  # Passes if one broker is down at a time. Fails if two are, because writes stall for the whole
  # overlap.
  - max(produce.stall{topic=orders}) < 15 s

expect:
  - P(records.lost.acked{producer=orders} > 0) < 20 %
  # 30 s is longer than the broker session, so each crash causes one fencing. Three brokers crash 3
  # × 10 / (5 + 0.5) = 5.5 times per run on average.
  - mean(fencings) > 3
  - mean(fencings) < 9
