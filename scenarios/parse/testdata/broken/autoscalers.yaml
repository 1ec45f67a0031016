scenario: broken
duration: 1 min
cluster: {brokers: 3}
topics:
  - {name: events, partitions: 4, replication_factor: 3}
consumers:
  - {group: a, topics: [events], processing: {time: 1 ms}, autoscaler: {kind: vpa, max: 4}}
  - {group: b, topics: [events], processing: {time: 1 ms}, autoscaler: {metric: lag, max: 4}}
  - {group: c, topics: [events], processing: {time: 1 ms}, autoscaler: {kind: target_tracking, metric: records_per_second, target: 1500, min: 2, max: 12}}
  - {group: d, topics: [events], processing: {time: 1 ms}, autoscaler: {kind: target_tracking, metric: lag_time, min: 5, max: 4}}
  - {group: e, topics: [events], processing: {time: 1 ms}, autoscaler: {kind: keda, metric: cpu, lag_treshold: 5}}
  - {group: f, topics: [events], processing: {time: 1 ms}, autoscaler: {kind: pid, metric: cpu, target: 60 %, scale_in_cooldown: 5 s}}
  - {group: g, topics: [events], members: 9, processing: {time: 1 ms}, autoscaler: {kind: keda, min: 1, max: 4, scale_up_select_policy: most}}
