# Question: How does a cluster handle a full day of traffic?
#
# This pipeline has the size of Netflix's Keystone: 36 clusters with 4,000 brokers, and about 800
# topics with 24,000 partitions. Applications write to 12 front clusters. Routers copy each topic to
# two of 24 back clusters, where jobs consume it. Each of 160 billion records is processed six
# times, which makes 1 trillion per day.
#
# What happens:
# - A back cluster receives records only as fast as its routers read them.
# - A cluster sends (consumer groups + replicas - 1) times its input. That is three times for the
#   front clusters, with two routers and two replicas, and three times for the back clusters, with
#   two jobs.
# - In the evening, a broker of a front cluster crashes. A few of the 24,000 partitions have no
#   leader for 9 s, and everything downstream waits as long.
#
# Look at:
# - lag.time: only the routers of that cluster fall behind.
# - consumers.time: 9,500 containers run around the clock.
#
# Try:
#   --set faults.0.kind=machine_loss
#       The partitions wait just as long for a new leader.
scenario: keystone-day
description: 36 clusters with 4,000 brokers process a trillion records per day. Routers copy from 12 clusters to 24 others.
duration: 24 h
drain: 10 min
warmup: 1 min
replications: 6
seed: 1

clusters:
  front-1: {brokers: 120, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  front-2: {brokers: 120, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  front-3: {brokers: 120, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  front-4: {brokers: 120, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  front-5: {brokers: 120, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  front-6: {brokers: 120, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  front-7: {brokers: 120, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  front-8: {brokers: 120, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  front-9: {brokers: 120, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  front-10: {brokers: 120, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  front-11: {brokers: 120, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  front-12: {brokers: 120, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-1: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-2: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-3: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-4: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-5: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-6: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-7: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-8: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-9: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-10: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-11: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-12: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-13: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-14: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-15: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-16: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-17: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-18: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-19: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-20: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-21: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-22: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-23: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}
  back-24: {brokers: 107, controllers: 3, racks: 3, hardware: i3en.2xlarge}

topics:
  - {name: events-*, count: 22, cluster: front-1, partitions: 30, replication_factor: 2}
  - {name: events-*, count: 22, cluster: front-2, partitions: 30, replication_factor: 2}
  - {name: events-*, count: 22, cluster: front-3, partitions: 30, replication_factor: 2}
  - {name: events-*, count: 22, cluster: front-4, partitions: 30, replication_factor: 2}
  - {name: events-*, count: 22, cluster: front-5, partitions: 30, replication_factor: 2}
  - {name: events-*, count: 22, cluster: front-6, partitions: 30, replication_factor: 2}
  - {name: events-*, count: 22, cluster: front-7, partitions: 30, replication_factor: 2}
  - {name: events-*, count: 22, cluster: front-8, partitions: 30, replication_factor: 2}
  - {name: events-*, count: 22, cluster: front-9, partitions: 30, replication_factor: 2}
  - {name: events-*, count: 22, cluster: front-10, partitions: 30, replication_factor: 2}
  - {name: events-*, count: 22, cluster: front-11, partitions: 30, replication_factor: 2}
  - {name: events-*, count: 22, cluster: front-12, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-1, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-2, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-3, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-4, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-5, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-6, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-7, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-8, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-9, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-10, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-11, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-12, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-13, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-14, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-15, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-16, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-17, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-18, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-19, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-20, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-21, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-22, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-23, partitions: 30, replication_factor: 2}
  - {name: streams-*, count: 22, cluster: back-24, partitions: 30, replication_factor: 2}

producers:
  - {name: apps-1-*, count: 22, cluster: front-1, topic: events-*, instances: 20, rate: {shape: diurnal, peak: 12k/s, peak_to_trough: 5}, record_size: 1 KiB, client: java, config: {acks: 1}}
  - {name: apps-2-*, count: 22, cluster: front-2, topic: events-*, instances: 20, rate: {shape: diurnal, peak: 12k/s, peak_to_trough: 5}, record_size: 1 KiB, client: java, config: {acks: 1}}
  - {name: apps-3-*, count: 22, cluster: front-3, topic: events-*, instances: 20, rate: {shape: diurnal, peak: 12k/s, peak_to_trough: 5}, record_size: 1 KiB, client: java, config: {acks: 1}}
  - {name: apps-4-*, count: 22, cluster: front-4, topic: events-*, instances: 20, rate: {shape: diurnal, peak: 12k/s, peak_to_trough: 5}, record_size: 1 KiB, client: java, config: {acks: 1}}
  - {name: apps-5-*, count: 22, cluster: front-5, topic: events-*, instances: 20, rate: {shape: diurnal, peak: 12k/s, peak_to_trough: 5}, record_size: 1 KiB, client: java, config: {acks: 1}}
  - {name: apps-6-*, count: 22, cluster: front-6, topic: events-*, instances: 20, rate: {shape: diurnal, peak: 12k/s, peak_to_trough: 5}, record_size: 1 KiB, client: java, config: {acks: 1}}
  - {name: apps-7-*, count: 22, cluster: front-7, topic: events-*, instances: 20, rate: {shape: diurnal, peak: 12k/s, peak_to_trough: 5}, record_size: 1 KiB, client: java, config: {acks: 1}}
  - {name: apps-8-*, count: 22, cluster: front-8, topic: events-*, instances: 20, rate: {shape: diurnal, peak: 12k/s, peak_to_trough: 5}, record_size: 1 KiB, client: java, config: {acks: 1}}
  - {name: apps-9-*, count: 22, cluster: front-9, topic: events-*, instances: 20, rate: {shape: diurnal, peak: 12k/s, peak_to_trough: 5}, record_size: 1 KiB, client: java, config: {acks: 1}}
  - {name: apps-10-*, count: 22, cluster: front-10, topic: events-*, instances: 20, rate: {shape: diurnal, peak: 12k/s, peak_to_trough: 5}, record_size: 1 KiB, client: java, config: {acks: 1}}
  - {name: apps-11-*, count: 22, cluster: front-11, topic: events-*, instances: 20, rate: {shape: diurnal, peak: 12k/s, peak_to_trough: 5}, record_size: 1 KiB, client: java, config: {acks: 1}}
  - {name: apps-12-*, count: 22, cluster: front-12, topic: events-*, instances: 20, rate: {shape: diurnal, peak: 12k/s, peak_to_trough: 5}, record_size: 1 KiB, client: java, config: {acks: 1}}

consumers:
  - {group: router-1-*, count: 22, cluster: front-1, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-1}}
  - {group: router-2-*, count: 22, cluster: front-1, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-2}}
  - {group: router-3-*, count: 22, cluster: front-2, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-3}}
  - {group: router-4-*, count: 22, cluster: front-2, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-4}}
  - {group: router-5-*, count: 22, cluster: front-3, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-5}}
  - {group: router-6-*, count: 22, cluster: front-3, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-6}}
  - {group: router-7-*, count: 22, cluster: front-4, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-7}}
  - {group: router-8-*, count: 22, cluster: front-4, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-8}}
  - {group: router-9-*, count: 22, cluster: front-5, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-9}}
  - {group: router-10-*, count: 22, cluster: front-5, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-10}}
  - {group: router-11-*, count: 22, cluster: front-6, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-11}}
  - {group: router-12-*, count: 22, cluster: front-6, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-12}}
  - {group: router-13-*, count: 22, cluster: front-7, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-13}}
  - {group: router-14-*, count: 22, cluster: front-7, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-14}}
  - {group: router-15-*, count: 22, cluster: front-8, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-15}}
  - {group: router-16-*, count: 22, cluster: front-8, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-16}}
  - {group: router-17-*, count: 22, cluster: front-9, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-17}}
  - {group: router-18-*, count: 22, cluster: front-9, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-18}}
  - {group: router-19-*, count: 22, cluster: front-10, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-19}}
  - {group: router-20-*, count: 22, cluster: front-10, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-20}}
  - {group: router-21-*, count: 22, cluster: front-11, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-21}}
  - {group: router-22-*, count: 22, cluster: front-11, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-22}}
  - {group: router-23-*, count: 22, cluster: front-12, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-23}}
  - {group: router-24-*, count: 22, cluster: front-12, topics: [events-*], members: 6, processing: {time: 0.2 ms}, client: java, forward: {topic: streams-*, cluster: back-24}}
  - {group: search-1-*, count: 22, cluster: back-1, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-1-*, count: 22, cluster: back-1, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-2-*, count: 22, cluster: back-2, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-2-*, count: 22, cluster: back-2, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-3-*, count: 22, cluster: back-3, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-3-*, count: 22, cluster: back-3, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-4-*, count: 22, cluster: back-4, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-4-*, count: 22, cluster: back-4, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-5-*, count: 22, cluster: back-5, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-5-*, count: 22, cluster: back-5, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-6-*, count: 22, cluster: back-6, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-6-*, count: 22, cluster: back-6, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-7-*, count: 22, cluster: back-7, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-7-*, count: 22, cluster: back-7, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-8-*, count: 22, cluster: back-8, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-8-*, count: 22, cluster: back-8, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-9-*, count: 22, cluster: back-9, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-9-*, count: 22, cluster: back-9, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-10-*, count: 22, cluster: back-10, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-10-*, count: 22, cluster: back-10, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-11-*, count: 22, cluster: back-11, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-11-*, count: 22, cluster: back-11, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-12-*, count: 22, cluster: back-12, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-12-*, count: 22, cluster: back-12, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-13-*, count: 22, cluster: back-13, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-13-*, count: 22, cluster: back-13, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-14-*, count: 22, cluster: back-14, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-14-*, count: 22, cluster: back-14, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-15-*, count: 22, cluster: back-15, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-15-*, count: 22, cluster: back-15, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-16-*, count: 22, cluster: back-16, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-16-*, count: 22, cluster: back-16, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-17-*, count: 22, cluster: back-17, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-17-*, count: 22, cluster: back-17, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-18-*, count: 22, cluster: back-18, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-18-*, count: 22, cluster: back-18, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-19-*, count: 22, cluster: back-19, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-19-*, count: 22, cluster: back-19, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-20-*, count: 22, cluster: back-20, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-20-*, count: 22, cluster: back-20, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-21-*, count: 22, cluster: back-21, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-21-*, count: 22, cluster: back-21, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-22-*, count: 22, cluster: back-22, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-22-*, count: 22, cluster: back-22, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-23-*, count: 22, cluster: back-23, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-23-*, count: 22, cluster: back-23, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: search-24-*, count: 22, cluster: back-24, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}
  - {group: views-24-*, count: 22, cluster: back-24, topics: [streams-*], members: 6, processing: {time: 0.2 ms}, client: java}

faults:
  - {at: 12 h, kind: broker_crash, cluster: front-1, target: random, duration: 10 min}

objectives:
  # Both fail because of the broker crash. Writes to its partitions wait for a new leader, and with
  # acks=1 the crash can lose records.
  - max(produce.stall) < 5 s
  - records.lost.acked == 0
  - max(lag.time) < 1 min

expect:
  # 9 s until the broker is fenced, and a few seconds to find the new leader. Consumers can process
  # twice their input.
  - max(lag.time) < 1 min
  # At most 11 of 24,000 partitions stall: (9 s x 11) / (86,400 s x 24,000) = 0.00000005.
  - produce.availability > 0.999999
