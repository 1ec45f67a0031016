# The group small, with 100 records/s, can never reach this threshold.
groups: [{name: k, rules: [{alert: Lag, expr: "sum by (consumergroup) (kafka_consumergroup_lag) > 100000", for: 5m}]}]
