scenario: broken
duration: 1 min
cluster: {brokers: 3}
topics:
  - {name: events, partitions: 4, replication_factor: 3}
faults:
  - {process: exponential, mtbf: 4000 h, kind: broker_crash}
  - {process: gamma, mtbf: 4000 h, each: broker, kind: broker_crash}
  - {process: exponential, each: broker, kind: broker_crash, at: 5 s}
  - {process: exponential, mtbf: 4000 h, each: controller, kind: broker_crash}
  - {process: exponential, mtbf: 4000 h, each: topic, kind: broker_crash}
  - {process: exponential, mtbf: 4000 h, each: broker, kind: broker_crash, target: broker 1}
  - {process: exponential, mtbf: 4000 h, each: broker, kind: config_change, config: {min.insync.replicas: 1}}
  - {process: exponential, mtbf: 4000 h, each: broker, kind: broker_crash, duration: {lognormal: {median: 1 h, p99: 1 min}}}
  - {process: exponential, mtbf: 4000 h, each: broker, kind: broker_crash, duration: {}}
  - {process: weibull, mtbf: 4000 h, each: broker, kind: broker_crash, median: 1 h}
  - {process: lognormal, median: 2 h, p99: 1 h, each: broker, kind: broker_crash}
  - {process: trace, kind: broker_crash, each: broker}
