// Package describe inspects a running Kafka cluster and writes it as a scenario.
//
// Fetch queries a cluster over the network and returns a Cluster, which is a plain value.
// Cluster.ScenarioYAML formats that value as a commented scenario file. It is a pure function, so its
// output can be tested without a cluster.
package describe

import (
	"time"

	"github.com/kafkasim/kafkasim/harness/monitor"
)

// A Cluster describes a running Kafka cluster.
type Cluster struct {
	BootstrapAddress string    // bootstrap address passed to Fetch
	FetchedAt        time.Time // when the cluster was queried
	ID               string    // cluster ID; "" if there is none

	// SoftwareVersion is the Kafka release that the brokers appear to run, such as "v4.3" or "at
	// least v4.4". It is guessed from the API versions that they support, and is "" if no guess was
	// possible.
	SoftwareVersion string
	// MetadataVersion is the finalized level of metadata.version, or 0 if the cluster did not
	// report it.
	MetadataVersion int16
	// ELRVersion is the finalized level of eligible.leader.replicas.version. It is 0 if the feature
	// is off and Unknown if the cluster did not report it.
	ELRVersion int16

	Brokers        []Broker // the live brokers, sorted by ID
	QuorumVoterIDs []int32  // node IDs of the controller quorum; nil if unknown
	Topics         []Topic  // the cluster's topics, including internal ones, sorted by name
	Groups         []Group  // the cluster's consumer groups, sorted by name

	// Scenarios do not include the following. Omissions reports them.
	OtherGroups []OtherGroup  // groups that are not consumer groups, sorted by name
	Quotas      []ClientQuota // client quotas, sorted by entity

	OffsetSampleInterval time.Duration // time between the two readings of the log end offsets; 0 if read once
	FetchProblems        []FetchProblem

	MetricHistory         *monitor.History // metrics from Prometheus; nil if it was not queried
	MetricHistoryWarnings []string         // warnings that the Prometheus metrics are incomplete
	MetricHistoryCSVPath  string           // path of the metric history CSV file, relative to the scenario file
}

// Unknown is the value of a number that the cluster did not report.
const Unknown = -1

// A Broker describes one broker and its non-default settings.
type Broker struct {
	ID              int32
	Rack            string // the broker's rack (broker.rack), or "" if it has none
	Settings        []Setting
	SettingsUnknown bool // true if the broker's settings could not be read
}

// A Setting is a Kafka configuration property and its value.
type Setting struct {
	Name, Value string
	Sensitive   bool // true if the value is secret, in which case the broker does not return it
}

// A Topic describes one topic and its topic-level config overrides.
type Topic struct {
	Name       string
	Internal   bool
	Partitions []Partition
	Settings   []Setting
}

// A Partition describes one partition of a topic. Offsets and sizes that the cluster did not report
// are Unknown.
type Partition struct {
	Replicas               []int32 // IDs of the brokers that host a replica, in assignment order
	StartOffset, EndOffset int64   // log start and end offsets
	SecondEndOffset        int64   // log end offset read again later to measure traffic; Unknown if read once
	SizeBytes              int64   // size of the leader's log
}

// A Group describes a consumer group.
type Group struct {
	Name                 string
	UsesConsumerProtocol bool // true if the group uses the consumer rebalance protocol (KIP-848)
	IsShareGroup         bool
	Assignor             string // partition assignor, such as "range"
	State                string
	Members              []Member
	Topics               []string       // subscribed topics and topics with committed offsets, sorted
	PartitionLags        []PartitionLag // the group's lag in each partition, sorted by topic and partition
}

// An OtherGroup describes a group that is not imported, such as the workers of Kafka Connect.
type OtherGroup struct {
	Name         string
	ProtocolType string // such as "share" (KIP-932), "streams" (KIP-1071) or "connect"
}

// A ClientQuota holds the quotas of one entity (KIP-546).
type ClientQuota struct {
	Entity []QuotaEntityPart // a user, a client ID, both in that order, or an IP address
	Values []QuotaValue      // sorted by key
}

// A QuotaEntityPart identifies the user, client ID or IP address to which a quota applies.
type QuotaEntityPart struct {
	Type      string // "user", "client-id" or "ip"
	Name      string
	IsDefault bool // true for the default entity of the type, which has no name
}

// A QuotaValue is one limit of a quota, such as producer_byte_rate, in Kafka's unit for that key.
type QuotaValue struct {
	Key   string
	Value float64
}

// A Member describes one member of a consumer group.
type Member struct {
	ClientID string // the member's client.id
	IsStatic bool
}

// A PartitionLag is the number of records by which a group's committed offset trails a partition's
// log end offset.
type PartitionLag struct {
	Topic      string
	Partition  int32
	LagRecords int64
}

// A FetchProblem is a detail of a cluster that could not be fetched.
type FetchProblem struct {
	Text            string // the detail, followed by the reason
	IsAboutSettings bool   // whether the detail is the settings of brokers or topics
}
