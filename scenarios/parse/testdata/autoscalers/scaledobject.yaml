# What `kubectl get` prints of a ScaledObject, beside the Deployment that it scales.
apiVersion: apps/v1
kind: Deployment
metadata: &names
  name: billing
spec:
  template:
    metadata: *names
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: |
      {"apiVersion":"keda.sh/v1alpha1","kind":"ScaledObject"}
    autoscaling.keda.sh/paused-scale-in: "true"
  creationTimestamp: "2026-03-02T09:11:31Z"
  name: billing
  namespace: payments
spec:
  scaleTargetRef:
    name: billing
  pollingInterval: 10
  cooldownPeriod: 120
  minReplicaCount: 2
  maxReplicaCount: 4
  fallback:
    failureThreshold: 3
    replicas: 6
  advanced:
    restoreToOriginalReplicaCount: true
    horizontalPodAutoscalerConfig:
      behavior:
        scaleDown:
          stabilizationWindowSeconds: 600
          policies:
          - periodSeconds: 60
            type: Pods
            value: 1
  triggers:
  - type: kafka
    metricType: AverageValue
    metadata:
      bootstrapServers: kafka.svc:9092
      consumerGroup: billing
      topic: my-events
      lagThreshold: "5000"
      offsetResetPolicy: latest
      partitionLimitation: 1-3
    authenticationRef:
      name: kafka-credentials
  - type: cpu
    metricType: Utilization
    metadata:
      value: "60"
