apiVersion: v1
kind: List
items:
- apiVersion: kafka.strimzi.io/v1beta2
  kind: KafkaTopic
  metadata:
    labels: {strimzi.io/cluster: orders}
    name: orders
    resourceVersion: "1234"
  spec:
    config: {retention.ms: 604800000, segment.bytes: 1073741824}
    partitions: 12
    replicas: 3
  status: {observedGeneration: 1, topicName: orders}
- apiVersion: kafka.strimzi.io/v1beta2
  kind: KafkaTopic
  metadata: {labels: {strimzi.io/cluster: orders}, name: customers-by-id}
  spec: {topicName: customers_by_id, config: {cleanup.policy: compact, min.cleanable.dirty.ratio: 0.1}}
- apiVersion: kafka.strimzi.io/v1beta2
  kind: KafkaTopic
  metadata: {labels: {strimzi.io/cluster: orders}, name: consumer-offsets---84e7a678d08f4bd226872e5cdd4eb527fadc1c6a}
  spec: {topicName: __consumer_offsets, partitions: 50, replicas: 3}
