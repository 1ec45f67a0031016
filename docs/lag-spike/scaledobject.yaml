apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: fulfilment}
spec:
  scaleTargetRef: {name: fulfilment}
  minReplicaCount: 2
  maxReplicaCount: 4
  triggers:
    - type: kafka
      metadata: {consumerGroup: fulfilment, topic: orders, lagThreshold: "1000"}
