# Brokers in containers on one four-core machine, such as a laptop or a CI runner. Almost every
# figure is an estimate, so calibrate the profile on your machine before you quote a result. Ranges
# are low / likely / high.
cores: 4                  # shared by all brokers: 1 / 1.3 / 2 per broker with three brokers
cpu_shared: true          # one set of cores shared by all brokers
speed: 1                  # estimate
network: 1000 MB/s        # 300 / 1000 / 3000 through a bridge, estimate
network_shared: true      # one bridge shared by all brokers
rtt_same_rack: 0.08 ms    # 0.03 / 0.08 / 0.3, estimate
rtt_same_rack_p99: 0.16 ms # no p99 is published: twice the median, estimate
rtt_cross_rack: 0.08 ms   # every rack is the same machine
rtt_cross_rack_p99: 0.16 ms
disk_write: 800 MB/s      # 200 / 800 / 2000, estimate
disk_read: 1500 MB/s      # 500 / 1500 / 3000, estimate
disk_shared: true         # one disk shared by all brokers
disk_seek: 0.1 ms         # local flash, 0.1 to 0.17 ms sampled under Cassandra by Netflix (service-capacity-modeling dc693073)
fsync: 1 ms               # 0.2 / 1 / 10, estimate
fsync_p99: 10 ms
cpu_per_mb: 10 ms         # 5 / 10 / 20, estimate
cpu_per_request: 0.12 ms  # 0.06 / 0.12 / 0.25, estimate; nothing is published
cpu_idle: 0.05            # vCPU per broker, estimate
wakeup: 0.05 ms           # time to wake a waiting thread; estimate: futex wake-up on a busy machine
wakeup_p99: 0.5 ms        # estimate
client_delay: 0.05 ms     # each thread hand-over in a client waits for a shared core, estimate
client_delay_p99: 0.3 ms
client_cpu: 0.1 ms        # clients share the brokers' cores, estimate: 0.03 to 0.3
replica_delay: 0.2 ms     # a replica fetcher's delay besides its CPU time, estimate
replica_delay_p99: 1 ms
metadata_apply: 25 ms     # brokers act 30 to 100 ms after a change (4.3.1, measured), of which about 27 ms are the controller's
metadata_apply_p99: 75 ms # append linger and propagation; this is the remainder
# gc_every is the CPU time that a broker uses between two garbage collections, and gc_pause is the
# length of each pause. Both have a _p99 key. They depend on the heap size, and without them there
# are no GC pauses. ci-runner has the values for 512 MiB, and `kafkasim calibrate` measures them.
page_cache: 1 GiB         # per broker: 0.5 / 1 / 4, estimate
recovery_rate: 250 MB/s   # per thread: 100 / 250 / 500, estimate; 42 MiB/s measured on a fork over object storage is a lower bound
clean_load: 3 s           # ready 2.7 and 2.8 s after a clean shutdown, or after 5.2 to 6.4 s
clean_load_p99: 7 s       # next to brokers that had just started (4.3.1, measured)
price_per_hour: 0
