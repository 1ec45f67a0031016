scenario: autoscaler-kinds
duration: 1 min
cluster: {brokers: 3}
topics: [{name: events, partitions: 4, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 10/s, record_size: 1 KiB}]
consumers:
  - {group: a, topics: [events], processing: {time: 1 ms}, autoscaler: {kind: keda, lagThreshold: 100, lag_threshold: 10, pollingIntervall: 30}}
  - {group: b, topics: [events], processing: {time: 1 ms}, autoscaler: {kind: keda, lagThreshold: 0, pollingInterval: 0, metricType: Utilization}}
  - {group: c, topics: [events], processing: {time: 1 ms}, autoscaler: {kind: keda, limitToPartitionsWithLag: true, allowIdleConsumers: true, idleReplicaCount: 0}}
  - {group: d, topics: [events], processing: {time: 1 ms}, autoscaler: {kind: keda, scale_up_pods: 2, behavior: {scaleUp: {policies: [{type: Pods, value: 0}]}}}}
  - {group: e, topics: [events], processing: {time: 1 ms}, autoscaler: {kind: hpa, metric: cpu, target: 60 %, behavior: {scaleUp: {selectPolicy: max}, scaledown: {}}}}
  - {group: f, topics: [events], processing: {time: 1 ms}, autoscaler: {kind: schedule, max: 9}}
  - {group: g, topics: [events], processing: {time: 1 ms}, autoscaler: {kind: schedule, steps: [{at: 6 h, members: 9}, {at: 6 h, members: 3}, {at: 30 h, members: 0}]}}
