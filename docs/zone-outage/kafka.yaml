apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: brokers, labels: {strimzi.io/cluster: prod}}
spec: {replicas: 9, roles: [broker], storage: {type: persistent-claim, size: 500Gi}}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: controllers, labels: {strimzi.io/cluster: prod}}
spec: {replicas: 3, roles: [controller], storage: {type: persistent-claim, size: 20Gi}}
---
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: prod}
spec:
  kafka:
    version: 4.1.0
    rack: {topologyKey: topology.kubernetes.io/zone}
    config: {default.replication.factor: 3, min.insync.replicas: 2}
