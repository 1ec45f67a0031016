apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: billing
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: billing
  minReplicas: 2
  maxReplicas: 4
  metrics:
    - type: External
      external:
        metric:
          name: kafka_consumergroup_lag
          selector: {matchLabels: {consumergroup: billing}}
        target: {type: AverageValue, averageValue: 5k}
