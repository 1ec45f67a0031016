package deploy

import (
	"fmt"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/sim/unit"
)

const kafkaFormat = `apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata:
  name: %q
spec:
  entityOperator:
    topicOperator: {}
  kafka:
    version: %q
    listeners:
%s    rack:
      topologyKey: topology.kubernetes.io/zone
    config:
%s`

const (
	plainListenerYAML = "      - {name: plain, port: 9092, type: internal, tls: false}\n"
	tlsListenerYAML   = "      - {name: tls, port: 9093, type: internal, tls: true}\n"
)

const tieredStorageYAML = `    tieredStorage:
      type: custom
      remoteStorageManager: # Replace these values with those of your plugin.
        className: com.example.RemoteStorageManager
        classPath: /opt/kafka/plugins/tiered-storage/*
        config: {}
`

const nodePoolFormat = `apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata:
  name: %[2]ss
  labels: {strimzi.io/cluster: %[1]q}
spec:
  roles: [%[2]s]
  replicas: %[3]d
  storage: {type: persistent-claim, %[4]s, deleteClaim: false}
  jvmOptions: {"-Xms": %[7]dg, "-Xmx": %[7]dg}
  template:
    pod:
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - {key: node.kubernetes.io/instance-type, operator: In, values: [%[5]q]}
        podAntiAffinity: # The plan gives each Kafka node a whole instance.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {strimzi.io/name: %[1]s-kafka}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          minDomains: %[6]d
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {strimzi.io/cluster: %[1]q, strimzi.io/pool-name: %[2]ss}
`

const storageClassFormat = `apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: %s
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
%s
`

const topicFormat = `apiVersion: kafka.strimzi.io/v1
kind: KafkaTopic
metadata:
  name: %q
  labels: {strimzi.io/cluster: %q}
spec:
  topicName: %q
  partitions: %d
  replicas: %d
  config:
%s`

const scaledObjectFormat = `apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: %[1]q
spec:
  scaleTargetRef: {name: %[1]q} # the Deployment of the consumers
  minReplicaCount: %d
  maxReplicaCount: %d
  triggers:
    - type: kafka
      metadata:
        bootstrapServers: %s-kafka-bootstrap.kafka:9092 # if the cluster is in the namespace kafka
        consumerGroup: %q
        topic: %q
        lagThreshold: "%d"
        ensureEvenDistributionOfPartitions: "true"
`

const documentSeparator = "---\n"

// Strimzi returns the Kubernetes resources of a self-managed cluster.
func (c *Cluster) Strimzi() []File {
	kafka := c.header() +
		fmt.Sprintf(kafkaFormat, c.name(), c.kafkaVersion(), c.listeners(), c.brokerSettings().yaml("      "))
	if c.isTiered() {
		kafka += tieredStorageYAML
	}
	var topics, scalers []string
	for i := range c.Spec.Topics {
		t := &c.Spec.Topics[i]
		topics = append(topics, fmt.Sprintf(topicFormat, resourceName(t.Name), c.name(), t.Name, t.Partitions,
			t.ReplicationFactor, c.topicSettings(t).yaml("    ")))
	}
	files := []File{
		{"kafka.yaml", kafka},
		{"node-pools.yaml", c.nodePoolsYAML()},
		{"topics.yaml", strings.Join(topics, documentSeparator)},
	}
	if !c.Demand.Autoscaled {
		return files
	}
	keda := c.Plan.KEDASettings(&c.Demand)
	for i := range c.Spec.Groups {
		g := &c.Spec.Groups[i]
		scalers = append(scalers, fmt.Sprintf(scaledObjectFormat, resourceName(g.Name), keda.MinConsumers,
			keda.MaxConsumers, c.name(), g.Name, c.Spec.Topics[g.Topics[0]].Name, keda.LagThreshold))
	}
	return append(files, File{"scaled-objects.yaml", strings.Join(scalers, documentSeparator)})
}

// listeners returns a listener for each protocol that the simulated clients use.
func (c *Cluster) listeners() (text string) {
	hasTLS, hasPlaintext := c.clientProtocols()
	if hasPlaintext || c.Demand.Autoscaled { // The generated autoscalers connect without TLS.
		text = plainListenerYAML
	}
	if hasTLS {
		text += tlsListenerYAML
	}
	return text
}

type nodePool struct {
	role     string
	replicas int
	machine  *sizing.InstanceType
	disk     sizing.Disk
}

func (c *Cluster) nodePools() []nodePool {
	const controllerDiskSize = 20 * unit.GiB
	catalogue := c.Plan.Catalogue
	return []nodePool{
		{"broker", c.Plan.Brokers, c.Plan.Machine, c.Plan.Disk},
		{
			"controller",
			c.Spec.Clusters[0].Controllers,
			catalogue.ControllerInstanceType(),
			sizing.Disk{Volume: catalogue.ControllerVolume(), Size: controllerDiskSize},
		},
	}
}

// nodePoolsYAML returns the node pools, each with its own storage class because a cluster may have no default one.
func (c *Cluster) nodePoolsYAML() string {
	var documents []string
	for _, p := range c.nodePools() {
		// about the heap that the catalogues subtract from the memory
		heapGiB := min(max(2, p.machine.PageCache*2/5/unit.GiB), 8)
		storage := fmt.Sprintf("size: %dGi, class: %s", int64(p.disk.Size/unit.GiB), c.storageClassName(p.role))
		documents = append(documents, fmt.Sprintf(nodePoolFormat, c.name(), p.role, p.replicas, storage, p.machine.Name,
			c.Demand.Zones, int(heapGiB)))
		if parameters := storageClassParameters(p.disk); parameters != "" {
			documents = append(documents, fmt.Sprintf(storageClassFormat, c.storageClassName(p.role), parameters))
		}
	}
	return strings.Join(documents, documentSeparator)
}

func (c *Cluster) storageClassName(role string) string { return c.name() + "-" + role + "s" }

// storageClassParameters returns the CSI driver and the parameters that provision a volume. It returns ""
// for local disks and for unknown volume types.
func storageClassParameters(disk sizing.Disk) string {
	if disk.Volume == nil {
		return ""
	}
	const format = "provisioner: %s\nparameters: {%s}"
	rate := float64(max(disk.Throughput, disk.Volume.Throughput))
	switch name, mib := disk.Volume.Name, math.Ceil(rate/float64(unit.MiB)); name {
	case "gp3":
		return fmt.Sprintf(format, "ebs.csi.aws.com", fmt.Sprintf(`type: gp3, throughput: "%.0f"`, mib))
	case "gp2":
		return fmt.Sprintf(format, "ebs.csi.aws.com", "type: gp2")
	case "hyperdisk-balanced":
		return fmt.Sprintf(format,
			"pd.csi.storage.gke.io",
			fmt.Sprintf(`type: %s, provisioned-iops-on-create: "3000", provisioned-throughput-on-create: %.0fMi`,
				name, mib))
	case "pd-balanced":
		return fmt.Sprintf(format, "pd.csi.storage.gke.io", "type: "+name)
	case "PremiumV2_LRS":
		return fmt.Sprintf(format,
			"disk.csi.azure.com",
			fmt.Sprintf(`skuName: %s, cachingMode: None, DiskIOPSReadWrite: "3000", DiskMBpsReadWrite: "%.0f"`,
				name, math.Ceil(rate/1e6)))
	}
	return ""
}

// yaml formats the settings as an indented YAML map.
func (s settings) yaml(indent string) string {
	var b strings.Builder
	for _, name := range s.names() {
		fmt.Fprintf(&b, "%s%q: %q\n", indent, name, s[name])
	}
	return b.String()
}
