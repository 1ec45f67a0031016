# Brokers in containers on two shared cores, as on a small CI runner. The accuracy study runs on
# this machine. The costs of requests, threads and startup were calibrated with `kafkasim calibrate`
# on 2026-12-17, from six healthy runs (Intel Xeon under a hypervisor, Kafka 4.3.1 with only the C1
# JIT compiler, clients on the same machine). Parentheses give the 95 % interval of that fit. The
# other figures are estimates, as in container.
cores: 2                  # shared by all brokers and their clients
cpu_shared: true          # one set of cores shared by all brokers
speed: 1                  # estimate
network: 1000 MB/s        # 300 / 1000 / 3000 through a bridge, estimate
network_shared: true      # one bridge shared by all brokers
rtt_same_rack: 0.085 ms   # calibrated (0.046 to 0.16)
rtt_same_rack_p99: 0.22 ms # calibrated (0.13 to 0.39)
rtt_cross_rack: 0.085 ms  # every rack is the same machine
rtt_cross_rack_p99: 0.22 ms
disk_write: 800 MB/s      # 200 / 800 / 2000, estimate
disk_read: 1500 MB/s      # 500 / 1500 / 3000, estimate
disk_shared: true         # one disk shared by all brokers
disk_seek: 0.1 ms         # local flash, 0.1 to 0.17 ms sampled under Cassandra by Netflix (service-capacity-modeling dc693073)
fsync: 1 ms               # 0.2 / 1 / 10, estimate
fsync_p99: 10 ms
cpu_per_mb: 6.8 ms        # calibrated (4 to 11)
cpu_per_request: 0.45 ms  # calibrated (0.41 to 0.49)
cpu_idle: 0.075           # vCPU per broker, measured with idle clients connected
wakeup: 0.029 ms          # time to wake a waiting thread; calibrated (0.014 to 0.062)
wakeup_p99: 0.49 ms       # calibrated (0.29 to 0.82)
client_delay: 0.009 ms    # each thread hand-over in a client; calibrated (0.003 to 0.024)
client_delay_p99: 0.066 ms # calibrated (0.035 to 0.12)
client_cpu: 0.58 ms       # clients share the brokers' cores; measured (0.51 to 0.66)
replica_delay: 0.27 ms    # a replica fetcher's delay besides its CPU time; calibrated (0.15 to 0.49)
replica_delay_p99: 5.2 ms # calibrated (3.9 to 7)
metadata_apply: 25 ms     # brokers act 30 to 100 ms after a change (4.3.1, measured), of which about 27 ms are the controller's
metadata_apply_p99: 75 ms # append linger and propagation; this is the remainder
gc_every: 900 ms          # CPU time between two GCs with a 512 MiB heap; measured over 59 GCs (770 to 1,040)
gc_every_p99: 3.4 s       # from the same measurements
gc_pause: 14 ms           # length of a GC pause (13 to 15)
gc_pause_p99: 29 ms       # from the same measurements
page_cache: 1 GiB         # per broker: 0.5 / 1 / 4, estimate
recovery_rate: 250 MB/s   # per thread: 100 / 250 / 500, estimate; 42 MiB/s measured on a fork over object storage is a lower bound
clean_load: 1.5 s         # measured over 18 restarts next to idle brokers (1.45 to 1.57)
clean_load_p99: 1.8 s     # from the same measurements (1.3 to 2.6)
price_per_hour: 0
