# A cluster that Strimzi runs: two pools of brokers, each in a zone, and three controllers.
apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata:
  name: orders
  annotations: {strimzi.io/node-pools: enabled, strimzi.io/kraft: enabled}
spec:
  kafka:
    version: 4.1.1
    metadataVersion: 4.1-IV1
    rack: {topologyKey: topology.kubernetes.io/zone}
    listeners:
      - {name: tls, port: 9093, type: internal, tls: true}
    config:
      min.insync.replicas: 2
      default.replication.factor: 3
      log.retention.hours: 24
      ssl.cipher.suites: TLS_AES_256_GCM_SHA384
    quotas: {type: strimzi, producerByteRate: 1000000}
  entityOperator: {topicOperator: {}, userOperator: {}}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaNodePool
metadata: {name: controllers, labels: {strimzi.io/cluster: orders}}
spec:
  replicas: 3
  roles: [controller]
  storage: {type: jbod, volumes: [{id: 0, type: persistent-claim, size: 100Gi}]}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaNodePool
metadata: {name: east, labels: {strimzi.io/cluster: orders}}
spec:
  replicas: 2
  roles: [broker]
  resources: {requests: {memory: 64Gi, cpu: "8"}}
  template:
    pod:
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [eu-1a]}]
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaNodePool
metadata: {name: west, labels: {strimzi.io/cluster: orders}}
spec:
  replicas: 2
  roles: [broker]
  template:
    pod:
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [eu-1b]}]
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaNodePool
metadata: {name: others, labels: {strimzi.io/cluster: payments}}
spec: {replicas: 9, roles: [broker, controller]}
