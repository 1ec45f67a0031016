scenario: broken
duration: 1 min
cluster:
  brokers: 3
    racks: 3
