scenario: no-bound-for-one-machine
cluster: {brokers: 6, controllers: 3, zones: [a, b, c], hardware: i3en.2xlarge, leaders: balanced}
topics: [{name: t, partitions: 24, replication_factor: 3, config: {min.insync.replicas: 2}}]
duration: 10 min
producers: [{name: p, topic: t, instances: 4, rate: 6000/s, record_size: 1 KiB, config: {acks: 1, max.block.ms: 0}}]
faults: [{at: 5 min, kind: machine_loss, target: broker 1, duration: 1 min}]
