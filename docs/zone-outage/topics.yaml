apiVersion: kafka.strimzi.io/v1
kind: KafkaTopic
metadata: {name: orders, labels: {strimzi.io/cluster: prod}}
spec: {partitions: 9, replicas: 3}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaTopic
metadata: {name: clickstream, labels: {strimzi.io/cluster: prod}}
spec: {partitions: 18, replicas: 2}
