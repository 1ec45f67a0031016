package scenario

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// CommitMode determines when a consumer group commits offsets.
type CommitMode uint8

// The values of CommitMode.
const (
	CommitAfterProcessing  CommitMode = iota + 1 // the client auto-commits processed positions
	CommitAfterEachPoll                          // the consumer commits after it has processed each poll's records
	CommitBeforeProcessing                       // the consumer commits as soon as a poll returns, before processing
)

// Delivery is a consumer group's delivery guarantee: what happens to records when their consumer
// dies.
type Delivery uint8

// Delivery guarantees. By default a group has AtLeastOnce, unless its CommitMode is
// CommitBeforeProcessing.
const (
	AtMostOnce  Delivery = iota + 1 // records are processed only after their offsets are committed
	AtLeastOnce                     // offsets are committed after the records are processed
	ExactlyOnce                     // a consumer's reads and writes form one transaction
)

// Distribution is the probability distribution of a random duration.
type Distribution uint8

// Distributions of the processing time.
const (
	FixedDistribution Distribution = iota + 1
	ExponentialDistribution
	LognormalDistribution
)

// A Group is a consumer group.
type Group struct {
	Name       string
	Cluster    int
	Location   *Location // nil if the group uses no link and has no location key
	Topics     []int     // indexes into Spec.Topics, ascending and unique
	Members    int       // initial number of consumers; constant without an autoscaler
	Protocol   Protocol
	Processing Processing
	Commit     CommitMode
	// delivery guarantee, AtMostOnce or ExactlyOnce; if 0, it follows from the commit mode
	Delivery      Delivery
	Client        Client
	ClientVersion kafkaconfig.LibraryVersion // the zero value is the newest release
	// JavaRelease is the stated version of a Java client, or else that of its cluster. Unlike ClientVersion, it
	// distinguishes the 4.x releases, which are simulated alike.
	JavaRelease   kafkaconfig.LibraryVersion `json:"-"`
	Config        ConsumerConfig
	Settings      []Setting `json:"-"` // consumer settings as written, for real clients
	ClientOptions []Setting `json:"-"` // the client_options key as written in the scenario file
	// Kafka settings that were converted to scenario keys or are not simulated
	OtherSettings []Setting         `json:"-"`
	Autoscaler    *autoscale.Config // autoscaler of the group's pods; nil if the number of members is fixed
	// Startup is the time from the start of a member's process until it joins the group. The
	// initial members have already started when the run begins.
	Startup time.Duration
	Forward *int // index of the topic to which the group forwards records; nil if none
	// Writer is the producer with which each member writes to the Forward topic. It sends the
	// records that the group consumes and has no rate or record size of its own.
	Writer *Producer
	// size and checkpointing of the group's processing state; nil if it is stateless
	State *GroupState
	Pods  Pods
	Nodes *NodePool // Kubernetes node pool of the group's pods; nil means unlimited capacity
	// Concurrency is the number of consumers in each pod; 0 means 1. Members is a multiple of it.
	// The Autoscaler's limits and the capacity of Nodes count pods.
	Concurrency int
	// MembersAreConsumers is true if the members key in the scenario file counts consumers instead
	// of pods. This is the case when Concurrency was imported from an application's configuration
	// file.
	MembersAreConsumers bool `json:"-"`
	// Zones lists the racks of the group's cluster over which its pods are spread in round-robin
	// order. If it is empty, no rack loss affects the pods.
	Zones []string
	// HasDefaultZones is true if the file does not say where the pods run. See Spec.ApplyDefaultZones.
	HasDefaultZones bool
	// KeepsReadReplica is true if a consumer's lease on a follower never expires. Only the reduced
	// scenarios of models/flow/impact set it, because the flow model ends the leases itself.
	KeepsReadReplica bool
	// KeepsSession is true if a consumer keeps its partitions when it loses its coordinator, whatever its library does.
	// Only reduced scenarios set it, because the flow model has the real coordinator.
	KeepsSession bool
	// ReadReplicaIndex, if above 0, is the position in each partition's assignment of the only replica
	// that counts as being in the group's rack. Only reduced scenarios set it.
	ReadReplicaIndex int
	// Windows describes how the group aggregates the records of each session; nil if it does not.
	Windows *Windows
	// Deduplicate is true if a group without windows ignores records whose ID it has already processed.
	Deduplicate bool
	// WorkerSession is the session timeout of the workers if the group is MirrorMaker 2, and
	// otherwise 0. It is derived from the settings.
	WorkerSession time.Duration
}

// IgnoresUpstreamDuplicates reports whether the group drops the extra copies that producers and other groups wrote.
func (g *Group) IgnoresUpstreamDuplicates() bool {
	return g.Deduplicate || (g.Windows != nil && g.Windows.Deduplicate)
}

// IgnoresRereads reports whether the group also drops the records that it reads again after a crash or a rebalance.
// That needs the ID to be stored atomically with the result, which is impossible if the result is a forwarded record.
func (g *Group) IgnoresRereads() bool { return g.Deduplicate && g.Forward == nil }

// IsShareGroup reports whether the group is a share group (KIP-932).
func (g *Group) IsShareGroup() bool { return g.Protocol == ShareProtocol }

// HasShareGroup reports whether any group of the scenario is a share group.
func (s *Spec) HasShareGroup() bool {
	return slices.ContainsFunc(s.Groups, func(g Group) bool { return g.IsShareGroup() })
}

// ActiveMembers returns how many of the given members receive records from the given number of
// partitions. Only a share group can use more members than partitions.
func (g *Group) ActiveMembers(members, partitions int) int {
	if g.IsShareGroup() {
		return members
	}
	return min(members, partitions)
}

// MaxMembers returns the largest number of members that the group can have at one time.
func (g *Group) MaxMembers() int {
	if g.Autoscaler == nil {
		return g.Members
	}
	return max(g.Members, g.Autoscaler.Max*g.ConsumersPerPod())
}

// Processing describes the work that a consumer does for each record.
type Processing struct {
	Time         time.Duration // mean processing time per record
	Distribution Distribution
	P99          time.Duration // 99th percentile of a lognormal processing time; otherwise 0
	Threads      int
	// indexes into Spec.Services of the services called, in call order
	Calls []int
	// mean time spent in service calls, assuming no queueing in the services
	ServiceWait time.Duration `json:"-"`
	// failure rate and retry policy of record processing; nil if it never fails
	Failing *ProcessingFailures
}

// ProtocolMigrationTime returns the time from which a group's members start with the KIP-848
// consumer protocol instead of the group's configured protocol. It returns Forever if the group
// never migrates.
func (s *Spec) ProtocolMigrationTime(group int) time.Duration {
	at := Forever
	for i := range s.Faults {
		if f := &s.Faults[i]; f.Protocol != 0 && f.Target.Group == group {
			at = min(at, f.At)
		}
	}
	return at
}

// GroupAfterProtocolMigration returns a copy of a consumer group as it is after migrating to the
// KIP-848 consumer protocol. The copy omits the client settings that the broker controls in that
// protocol.
func (s *Spec) GroupAfterProtocolMigration(group int) Group {
	g := s.Groups[group]
	g.Protocol = ConsumerProtocol
	g.Config.Assignor = StickyAssignor
	g.Config.ApplyBrokerConfig(g.Protocol, &s.Clusters[g.Cluster].Config)
	g.Settings = slices.DeleteFunc(slices.Clone(g.Settings), func(s Setting) bool {
		return kafkaconfig.IsBrokerControlledSetting(s.Name) || s.Name == "group.protocol"
	})
	return g
}

// A FetchWaitEstimate describes how fetch.min.bytes delays a consumer group at the scenario's mean
// load.
type FetchWaitEstimate struct {
	// BrokerWaitTime is how long a broker holds a fetch, at most fetch.max.wait.ms.
	BrokerWaitTime time.Duration
	// LimitsThroughput is true if every fetch waits for the full fetch.max.wait.ms and then returns
	// less data than was produced during the wait. Consumer lag then keeps growing.
	LimitsThroughput bool
}

// EstimateFetchWait estimates how long brokers hold the fetch requests of a group with the given
// number of members. It assumes that partitions and load are spread evenly. A broker responds once
// the fetched partitions together have fetch.min.bytes available. Each partition contributes at
// most max.partition.fetch.bytes to that sum (DelayedFetch.tryComplete).
func (s *Spec) EstimateFetchWait(g *Group, members int) FetchWaitEstimate {
	c := &g.Config
	if c.FetchMinBytes <= 1 || members < 1 {
		return FetchWaitEstimate{}
	}
	inflow := s.PartitionWriteRatesByTopic(0)
	var partitions, totalBytesPerSecond, maxPartitionBytesPerSecond float64
	for _, t := range g.Topics {
		n := float64(s.Topics[t].Partitions)
		partitions += n
		totalBytesPerSecond += n * inflow[t]
		maxPartitionBytesPerSecond = max(maxPartitionBytesPerSecond, inflow[t])
	}
	// estimated number of fetch requests that the group has in flight at once
	fetches := min(partitions, float64(members*len(s.Clusters[g.Cluster].Brokers)))
	limit := float64(c.PartitionFetchMax)
	maxWaitSeconds := c.FetchMaxWait.Seconds()
	if math.Ceil(partitions/fetches)*limit < float64(c.FetchMinBytes) {
		return FetchWaitEstimate{
			BrokerWaitTime: c.FetchMaxWait, LimitsThroughput: maxPartitionBytesPerSecond*maxWaitSeconds > limit,
		}
	}
	return FetchWaitEstimate{
		BrokerWaitTime: time.Duration(min(maxWaitSeconds, float64(c.FetchMinBytes)*fetches/totalBytesPerSecond) *
			float64(time.Second)),
	}
}

// A Standby is a topic in another cluster to which a producer fails over while its primary topics
// acknowledge no records.
type Standby struct {
	Topic int           // index into Spec.Topics
	After time.Duration // time without an acknowledgement before the producer fails over
	Back  time.Duration // time that the primary topics must be healthy before the producer fails back
}

// A GroupState describes the state of a stateful consumer group, such as windows or sums. After a
// failure, processing resumes from the last checkpoint with the state saved there.
type GroupState struct {
	Size       unit.Bytes // total state size of all members
	Checkpoint time.Duration
	// rate at which a consumer restores the state of newly assigned partitions
	Restore unit.ByteRate
	// Changelog is the index of the topic from which the state is restored, or nil. If it is set,
	// Size is 0, and a restore reads what the topic holds at that time.
	Changelog *int
}

// DefaultStateRestoreRate is the default rate at which a stateful consumer restores its state. It
// is about half of RocksDB's bulk load rate on a local SSD, 402 MB/s (RocksDB wiki, Performance
// Benchmarks, 7.2.2). The rate is halved because Kafka Streams has not used bulk loading since 2.6,
// so compactions run during a restore.
const DefaultStateRestoreRate = 200 * unit.ByteRate(unit.MB)

// UsesWarmupReplicas reports whether the group has state and assigns it with the HighAvailabilityTaskAssignor
// of Kafka Streams. That assignor runs in the group's leader, so it needs the classic protocol.
func (g *Group) UsesWarmupReplicas() bool {
	return g.State != nil && g.Config.Streams != StreamsConfig{} && g.Protocol != ConsumerProtocol
}

// A MirrorSwitch describes where a group resumes when it switches to a mirror of its topics in
// another cluster. If the scenario has such a cluster, the switch is a Failover.
type MirrorSwitch struct {
	Offsets MirrorResumeOffsets
	// Every is the interval at which MirrorMaker 2 translates the group's offsets
	// (emit.checkpoints.interval.seconds and sync.group.offsets.interval.seconds).
	Every time.Duration
	To    *int // index of the standby cluster; nil if the fault does not name it
}

// MirrorResumeOffsets selects the offsets at which a group resumes after it switches to a mirror cluster.
type MirrorResumeOffsets uint8

// Offsets at which a group can resume in a mirror cluster.
const (
	TranslatedOffsets MirrorResumeOffsets = iota + 1 // committed offsets as translated by MirrorMaker 2
	LatestOffsets
	EarliestOffsets
)

// FullPollTime returns how long a consumer needs for max.poll.records, up to a year.
func (g *Group) FullPollTime() time.Duration {
	return time.Duration(min(float64(Year), float64(g.Config.MaxPollRecords)*float64(g.Processing.TotalTimePerRecord())/
		float64(max(1, g.Processing.Threads))))
}

// UnforwardableRecordSize checks whether a group consumes records that are too large to forward to
// its output topic. If so, it returns their mean size and the settings whose size limits are too
// low. Otherwise it returns 0 and nil.
func (s *Spec) UnforwardableRecordSize(g *Group) (record unit.Bytes, settings []string) {
	if g.Writer == nil {
		return 0, nil
	}
	for i := range s.Producers {
		p := &s.Producers[i]
		if slices.ContainsFunc(p.TopicIndexes(), func(t int) bool { return slices.Contains(g.Topics, t) }) {
			record = max(record, p.RecordSize.Mean)
		}
	}
	if name, limit := g.Writer.SendSizeLimit(); record+BatchOverheadBytes > limit {
		settings = append(settings, name+" in producers: [{name: "+g.Name+", config: {…}}]")
	}
	if to := &s.Topics[*g.Forward]; g.Writer.SingleRecordBatchSize(record) > int64(to.Config.MaxMessageBytes) {
		settings = append(settings, "max.message.bytes of topic "+to.Name)
	}
	if settings == nil {
		return 0, nil
	}
	return record, settings
}

// RejectedRecordMessage returns the message to show when a consumer of the group is stuck on a
// record, because every attempt to write the record to the output or retry topic is rejected.
func (s *Spec) RejectedRecordMessage(g *Group) string {
	if g.Forward == nil {
		return "a consumer of group " + g.Name +
			" stopped at a record that was rejected by its retry topic or its own producer"
	}
	return "a consumer of group " + g.Name + " stopped at a record that was rejected by topic " +
		s.Topics[*g.Forward].Name + " or its own producer"
}
