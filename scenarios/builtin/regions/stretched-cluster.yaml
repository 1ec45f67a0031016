# Question: What happens when a region or the link to it fails?
#
# One cluster is stretched over three sites that are 30 ms apart.
#
# What happens: a connection carries one socket buffer per round trip. With the default
# replica.socket.receive.buffer.bytes of 64 KiB, a follower fetches 2.2 MB/s from each leader. The three
# leaders therefore commit at most 6.6 of the 12 MB/s, and the producers' buffers overflow.
#
# Look at records.lost.buffer and produce.latency.
#
# Try:
#   --set cluster.config.socket.send.buffer.bytes=-1 --set cluster.config.replica.socket.receive.buffer.bytes=-1
#       The operating system sizes the buffers, and nothing is lost.
scenario: stretched-cluster
description: Default socket buffers halve the throughput of a cluster whose sites are 30 ms apart.
duration: 60 s
replications: 6
seed: 1

cluster:
  brokers: 3
  controllers: 3
  racks: 3
  hardware: {profile: m7g.xlarge, rtt_cross_rack: 30 ms, rtt_cross_rack_p99: 33 ms}

topics:
  - {name: images, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}

producers:
  - {name: upload, topic: images, instances: 12, rate: 12 MB/s, record_size: 50 KB, config: {buffer.memory: 8388608, max.block.ms: 0}}

objectives:
  - max(records.lost.buffer) == 0

expect:
  # 720 MB are produced. At most 394 MB are committed and 101 MB buffered, so 4,500 records or more
  # are dropped. The fetch requests themselves take less than a fifth of the round trips.
  - mean(records.lost.buffer) > 4300
  - mean(records.lost.buffer) < 6200
