# The pods are prod-brokers-0 to prod-brokers-2, and prod-quorum-3.
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaNodePool
metadata: {name: quorum, labels: {strimzi.io/cluster: prod}}
spec: {replicas: 1, roles: [controller]}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaNodePool
metadata: {name: brokers, labels: {strimzi.io/cluster: prod}}
spec: {replicas: 3, roles: [broker], storage: {type: jbod, volumes: [{id: 0, type: persistent-claim}]}}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: {name: prod, namespace: streaming}
spec: {kafka: {version: 4.1.0}}
