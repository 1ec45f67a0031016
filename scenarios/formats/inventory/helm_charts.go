package inventory

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// This file is the table of well-known Kafka charts: their keys and defaults by chart version.

// A chartVersion is the version of a chart. The zero value sets no limit.
type chartVersion = kafkaconfig.LibraryVersion

// A keyRole is what a chart does with a key.
type keyRole int

const (
	roleNodes          keyRole = iota // number of brokers that are not listed under roleControllers
	roleControllers                   // number of KRaft controllers, which are also brokers by default
	roleControllerOnly                // whether the controllers are dedicated
	roleKRaft                         // whether the cluster uses KRaft
	roleHasZooKeeper                  // whether the chart installs ZooKeeper
	roleZooKeepers                    // number of ZooKeeper servers
	roleImageTag
	roleIsPersistent
	roleDiskSize
	roleRacks // enables racks unless it is empty or false
	roleHasTopics
	roleTopics
	roleTopicPartitions // default for roleTopics
	roleTopicReplicas   // default for roleTopics
	roleSetting         // one broker setting
	roleSettings        // broker settings, as a map or in .properties format
	roleConfigFile      // like roleSettings, but it replaces the keys that have isGenerated
	roleVariables       // environment variables of the brokers
	roleExternalConfig  // name of a ConfigMap or Secret with broker settings
)

// A chartKey is a key of a chart's values in a range of chart versions.
type chartKey struct {
	// path has dots between its keys. It is "" for a value that the chart does not let users change. A leading *
	// stands for broker or controller, whichever holds the brokers.
	path         string
	role         keyRole
	since, until chartVersion // until is the first version without the key
	fallback     string       // the chart's default
	setting      string       // Kafka's name, for roleSetting
	ignoredSince chartVersion // the first version in which the key no longer reaches Kafka
	isGenerated  bool         // whether the chart uses the key only if it generates server.properties
}

// brokerCountFallback is the fallback of a key whose default is the number of brokers.
const brokerCountFallback = "brokers"

// A knownChart describes a chart. Its keys are in increasing order of precedence.
type knownChart struct {
	title         string
	keys          []chartKey
	kafkaVersions []kafkaOfChart
	image         string   // the default image, without a tag
	marks         []string // keys that identify the chart's values
	weakMarks     []string // keys that identify them only if they are known to be for Kafka brokers
}

// A kafkaOfChart is the Kafka version that a chart installs by default, from a chart version on.
type kafkaOfChart struct {
	since chartVersion
	kafka string
}

// bitnamiChart follows the history of bitnami/kafka (Chart.yaml, values.yaml and the templates) in
// github.com/bitnami/charts up to commit 5165628ae0, which has chart version 32.4.4. Of the defaults of the
// settings, it has those that decide replication.
var bitnamiChart = buildBitnamiChart()

func buildBitnamiChart() *knownChart {
	v22 := chartVersion{22}
	v24 := chartVersion{24}
	v32 := chartVersion{32}
	one := func(path, setting string, since chartVersion, fallback string) chartKey {
		return chartKey{
			path:        path,
			role:        roleSetting,
			setting:     setting,
			since:       since,
			until:       v24,
			fallback:    fallback,
			isGenerated: true,
		}
	}
	always := chartVersion{}
	return &knownChart{
		title: "Bitnami's Kafka chart", image: "bitnami/kafka",
		marks: []string{
			"controller.controllerOnly", "kraft.enabled", "kraft.clusterId", "provisioning.topics",
			"defaultReplicationFactor",
			"offsetsTopicReplicationFactor", "listeners.client.protocol",
		},
		weakMarks: []string{
			"controller.replicaCount", "broker.replicaCount", "extraConfig", "extraConfigYaml", "overrideConfiguration",
			"externalAccess.enabled",
			"deleteTopicEnable", "autoCreateTopicsEnable", "metrics.jmx.enabled", "externalZookeeper",
			"logRetentionHours", "numPartitions",
		},
		kafkaVersions: bitnamiKafkaVersions,
		keys: slices.Concat(bitnamiLayoutKeys(v22, v24, v32), []chartKey{
			one("defaultReplicationFactor", "default.replication.factor", chartVersion{1, 4}, "1"),
			one("offsetsTopicReplicationFactor", "offsets.topic.replication.factor", chartVersion{1, 9}, "1"),
			one("transactionStateLogReplicationFactor", "transaction.state.log.replication.factor", chartVersion{1, 9},
				"1"),
			one("transactionStateLogMinIsr", "transaction.state.log.min.isr", chartVersion{1, 9}, "1"),
			one("autoCreateTopicsEnable", "auto.create.topics.enable", chartVersion{10, 1}, ""),
			one("deleteTopicEnable", "delete.topic.enable", chartVersion{1, 3, 1}, ""),
			one("logFlushIntervalMessages", "log.flush.interval.messages", always, ""),
			one("logFlushIntervalMs", "log.flush.interval.ms", always, ""),
			one("logRetentionBytes", "log.retention.bytes", always, ""),
			one("logRetentionCheckIntervalMs", "log.retention.check.interval.ms", always, ""),
			one("logRetentionHours", "log.retention.hours", always, ""),
			one("logSegmentBytes", "log.segment.bytes", always, ""),
			one("maxMessageBytes", "message.max.bytes", always, ""),
			one("numIoThreads", "num.io.threads", always, ""),
			one("numNetworkThreads", "num.network.threads", always, ""),
			one("numPartitions", "num.partitions", always, ""),
			one("numRecoveryThreadsPerDataDir", "num.recovery.threads.per.data.dir", always, ""),
			one("socketReceiveBufferBytes", "socket.receive.buffer.bytes", always, ""),
			one("socketRequestMaxBytes", "socket.request.max.bytes", always, ""),
			one("socketSendBufferBytes", "socket.send.buffer.bytes", always, ""),
			{path: "config", role: roleConfigFile},
			{path: "*.config", role: roleConfigFile, since: v24},
			{path: "extraConfig", role: roleSettings, since: v24, until: v32, isGenerated: true},
			{path: "*.extraConfig", role: roleSettings, since: v24, until: v32, isGenerated: true},
			{path: "extraConfigYaml", role: roleSettings, since: chartVersion{29, 2}, until: v32, isGenerated: true},
			{path: "*.extraConfigYaml", role: roleSettings, since: chartVersion{29, 2}, until: v32, isGenerated: true},
			{path: "overrideConfiguration", role: roleSettings, since: v32},
			{path: "*.overrideConfiguration", role: roleSettings, since: v32},
			// The image skips its variables if it gets a server.properties (bitnami/charts issue 18374).
			{path: "extraEnvVars", role: roleVariables, ignoredSince: v24, isGenerated: true},
			{path: "*.extraEnvVars", role: roleVariables, since: v24, ignoredSince: v24},
			{path: "existingConfigmap", role: roleExternalConfig},
			{path: "*.existingConfigmap", role: roleExternalConfig, since: v24},
			{path: "extraEnvVarsCM", role: roleExternalConfig, since: chartVersion{15}, ignoredSince: v24},
			{path: "existingSecretConfig", role: roleExternalConfig, since: chartVersion{25, 1, 6}},
		}),
	}
}

// bitnamiLayoutKeys returns the keys that are not broker settings. Version 22 made KRaft the default, 24
// split the pods into controllers and brokers, and 32 removed ZooKeeper.
func bitnamiLayoutKeys(v22, v24, v32 chartVersion) []chartKey {
	kraft := chartVersion{21, 3}
	provisioning := chartVersion{12, 6}
	return []chartKey{
		{path: "replicaCount", role: roleNodes, until: v24, fallback: "1"},
		{path: "broker.replicaCount", role: roleNodes, since: v24, fallback: "0"},
		{path: "controller.replicaCount", role: roleControllers, since: v24, fallback: "3"},
		{path: "controller.controllerOnly", role: roleControllerOnly, since: v24},
		{role: roleKRaft, until: kraft, fallback: "false"},
		{path: "kraft.enabled", role: roleKRaft, since: kraft, until: v22, fallback: "false"},
		{path: "kraft.enabled", role: roleKRaft, since: v22, until: v32, fallback: "true"},
		{role: roleKRaft, since: v32, fallback: "true"},
		{path: "zookeeper.enabled", role: roleHasZooKeeper, until: v32},
		{path: "zookeeper.replicaCount", role: roleZooKeepers, until: v32, fallback: "1"},
		{path: "image.tag", role: roleImageTag},
		{path: "persistence.enabled", role: roleIsPersistent, until: v24},
		{path: "*.persistence.enabled", role: roleIsPersistent, since: v24},
		{path: "persistence.size", role: roleDiskSize, until: v24},
		{path: "*.persistence.size", role: roleDiskSize, since: v24},
		{path: "brokerRackAssignment", role: roleRacks, since: chartVersion{19, 1}, until: v24},
		{path: "brokerRackAssignment", role: roleRacks, since: chartVersion{29, 1}, until: v32},
		{path: "brokerRackAwareness.enabled", role: roleRacks, since: v32},
		{path: "provisioning.enabled", role: roleHasTopics, since: provisioning, fallback: "false"},
		{path: "provisioning.topics", role: roleTopics, since: provisioning},
		{path: "provisioning.numPartitions", role: roleTopicPartitions, since: provisioning, fallback: "1"},
		{path: "provisioning.replicationFactor", role: roleTopicReplicas, since: provisioning, fallback: "1"},
	}
}

// confluentChart follows charts/cp-kafka in github.com/confluentinc/cp-helm-charts at its last commit, 89e8c36,
// which installs Confluent Platform 6.1.
var confluentChart = &knownChart{
	title:         "Confluent's cp-kafka chart",
	image:         "confluentinc/cp-server",
	kafkaVersions: []kafkaOfChart{{kafka: "2.7"}},
	marks:         []string{"persistence.disksPerBroker", "nodeport.firstListenerPort"},
	weakMarks:     []string{"brokers", "customEnv", "cp-zookeeper.servers"},
	keys: []chartKey{
		{path: "brokers", role: roleNodes, fallback: "3"},
		{role: roleKRaft, fallback: "false"},
		{path: "cp-zookeeper.enabled", role: roleHasZooKeeper},
		{path: "cp-zookeeper.servers", role: roleZooKeepers, fallback: "3"},
		{path: "imageTag", role: roleImageTag},
		{path: "persistence.enabled", role: roleIsPersistent},
		{path: "persistence.size", role: roleDiskSize},
		{path: "configurationOverrides", role: roleSettings},
		{path: "customEnv", role: roleVariables},
	},
}

// incubatorChart follows incubator/kafka in the archived github.com/helm/charts at commit 0032f75be3.
var incubatorChart = &knownChart{
	title:         "the chart incubator/kafka",
	image:         "confluentinc/cp-kafka",
	kafkaVersions: []kafkaOfChart{{kafka: "2.0"}},
	marks:         []string{"kafkaHeapOptions", "external.firstListenerPort"},
	weakMarks:     []string{"envOverrides", "configurationOverrides"},
	keys: []chartKey{
		{path: "replicas", role: roleNodes, fallback: "3"},
		{role: roleKRaft, fallback: "false"},
		{path: "zookeeper.enabled", role: roleHasZooKeeper},
		{path: "zookeeper.replicaCount", role: roleZooKeepers},
		{path: "imageTag", role: roleImageTag},
		{path: "persistence.enabled", role: roleIsPersistent},
		{path: "persistence.size", role: roleDiskSize},
		{path: "topics", role: roleTopics},
		{role: roleSetting, setting: "offsets.topic.replication.factor", fallback: brokerCountFallback},
		{path: "configurationOverrides", role: roleSettings},
		{path: "envOverrides", role: roleVariables},
	},
}

// unknownChart has the keys that mean the same in most charts for Kafka brokers, and no defaults. settings holds
// the keys of the values that are named after a broker setting.
func unknownChart(settings []chartKey) *knownChart {
	return &knownChart{keys: slices.Concat(settings, []chartKey{
		{path: "brokers", role: roleNodes},
		{path: "replicas", role: roleNodes},
		{path: "replicaCount", role: roleNodes},
		{path: "kraft.enabled", role: roleKRaft},
		{path: "zookeeper.enabled", role: roleHasZooKeeper},
		{path: "zookeeper.replicaCount", role: roleZooKeepers},
		{path: "image.tag", role: roleImageTag},
		{path: "persistence.enabled", role: roleIsPersistent},
		{path: "persistence.size", role: roleDiskSize},
		{path: "config", role: roleSettings},
		{path: "configurationOverrides", role: roleSettings},
		{path: "extraConfig", role: roleSettings},
		{path: "extraConfigYaml", role: roleSettings},
		{path: "overrideConfiguration", role: roleSettings},
		{path: "env", role: roleVariables},
		{path: "extraEnv", role: roleVariables},
		{path: "extraEnvVars", role: roleVariables},
	})}
}

// bitnamiKafkaVersions lists the first version of the chart that has each version of Kafka.
var bitnamiKafkaVersions = []kafkaOfChart{
	{chartVersion{0, 0, 1}, "1.1"},
	{chartVersion{0, 0, 9}, "2.0"},
	{chartVersion{1, 2, 1}, "2.1"},
	{chartVersion{1, 8, 2}, "2.2"},
	{chartVersion{3, 0, 10}, "2.3"},
	{chartVersion{7, 0, 5}, "2.4"},
	{chartVersion{10, 2, 2}, "2.5"},
	{chartVersion{11, 7, 3}, "2.6"},
	{chartVersion{12, 4, 1}, "2.7"},
	{chartVersion{12, 17, 4}, "2.8"},
	{chartVersion{15}, "3.0"},
	{chartVersion{15, 0, 1}, "3.1"},
	{chartVersion{17}, "3.2"},
	{chartVersion{19}, "3.3"},
	{chartVersion{20, 1}, "3.4"},
	{chartVersion{23}, "3.5"},
	{chartVersion{26}, "3.6"},
	{chartVersion{27}, "3.7"},
	{chartVersion{30}, "3.8"},
	{chartVersion{31}, "3.9"},
	{chartVersion{32}, "4.0"},
}
