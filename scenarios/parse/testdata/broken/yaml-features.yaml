%YAML 1.2
---
scenario: &name broken
description: *name
duration: !!str 1 min
cluster: {brokers: 3}
topics:
  - &t {name: events, partitions: 1, replication_factor: 1}
  - <<: *t
    name: more
