# AWS i3en.2xlarge with two local SSDs. Confluent's 2020 benchmark and Netflix's Kafka test data use
# this instance type. 1 MB is 10^6 bytes.
cores: 8                  # karpenter-provider-aws 1d927085
speed: 1                  # clock x IPC, m5 = 1: Netflix service-capacity-modeling dc693073
network: 1050 MB/s        # 8.4 Gb/s baseline each way: karpenter-provider-aws
network_burst: 3125 MB/s  # 25 Gb/s: scylla-machine-image f25b2c5
network_credit: 15 min    # bucket size is not published: 5 / 15 / 60 min, estimate
rtt_same_rack: 0.2 ms     # 0.1 / 0.2 / 0.5, estimate for one zone today (0.45 measured in 2014)
rtt_same_rack_p99: 0.4 ms # no p99 is published: twice the median, estimate
rtt_cross_rack: 0.9 ms    # between zones 0.5 / 0.9 / 2; mean 0.83 measured in 2022
rtt_cross_rack_p99: 1.8 ms
disk_write: 667 MB/s      # 600 / 667 / 680: 333.5 per disk according to ScyllaDB; Confluent reached 605 with Kafka
disk_read: 1334 MB/s      # 667 per disk: ScyllaDB
disk_seek: 0.125 ms       # read latency of i3en: service-capacity-modeling
fsync: 0.1 ms             # local flash 0.03 / 0.1 / 0.5, estimate
fsync_p99: 0.5 ms
cpu_per_mb: 6 ms          # 3.8 / 6 / 9: Netflix test data 5.8 to 8.9, Confluent's run at most 6.6
cpu_per_request: 0.06 ms  # 0.03 / 0.06 / 0.15, estimate; nothing is published
cpu_idle: 0.25            # vCPU: both Netflix clusters at their minima 0.24 to 0.28, derived
wakeup: 0.03 ms           # time to wake a waiting thread, estimate
wakeup_p99: 0.3 ms        # estimate
client_delay: 0.02 ms     # about what franz-go needs to build and write a request, estimate
client_delay_p99: 0.02 ms
replica_delay: 0 ms       # included in wakeup and cpu_per_request
replica_delay_p99: 0 ms
metadata_apply: 10 ms     # estimate: below the 25 ms measured in containers; 20 ms reported for 6,667 topics at once (Kafka pull request 13280)
metadata_apply_p99: 40 ms # estimate
page_cache: 49 GiB        # 61 GiB seen by the OS minus 8 GiB heap and 4 reserved
recovery_rate: 250 MB/s   # per thread: 100 / 250 / 500, estimate
clean_load: 5 s           # estimate; clean segments load in 0.4 ms each (Kafka pull request 1215)
clean_load_p99: 8 s       # estimate
price_per_hour: 0.904     # us-east-1 on demand, 2026-07-20: karpenter-provider-aws
