// Package scenarios is the scenario language: what a file may say, what it
// means, and every mistake that can be found in it before anything runs.
//
// Parse turns YAML into a Spec. A Spec is complete (every default filled in),
// resolved (names are indices), validated, and never changes once parsed.
package scenarios

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Forever is the length of something that never ends: a fault without a
// duration, a timeout that does not exist. Zero never means unlimited.
const Forever = time.Duration(math.MaxInt64)

// Unbounded is a size or a count without a limit.
const Unbounded = math.MaxInt64

// A Spec is one scenario, complete and valid.
type Spec struct {
	Name         string
	Description  string
	Source       string     // file it came from, or the name of an embedded one
	Text         string     `json:"-"` // as its author wrote it; what it means is the hash's
	Overrides    []Override `json:"-"` // of values in Text, in their order
	Files        []File     `json:"-"` // that Text and Overrides name, as they were read
	SHA256       string     // of the canonical form: equal meaning, equal hash
	Duration     time.Duration
	Drain        time.Duration
	Warmup       time.Duration
	Replications int
	Seed         uint64
	Precision    *Precision // nil when the file asks for none

	Clusters   []Cluster // at least one; the first is "" when written as cluster:
	Topics     []Topic
	Producers  []Producer
	Groups     []Group
	Services   []Service  `json:",omitempty"`
	Requests   []Requests `json:",omitempty"`
	Faults     []Fault
	Objectives []Objective
	Expect     []Objective `json:"-"` // what its author expects of the model, for tests; no verdict
	Alerts     []RuleFile  `json:",omitempty"`
	Scrape     Scrape      `json:",omitzero"`

	// Unsupported lists what the file needs and some plane cannot do, or none: each
	// Problem says which. UnsupportedBy and Unrunnable ask it.
	Unsupported []Problem
	Warnings    []Problem `json:"-"` // of what is valid and hardly meant
}

// Precision asks for replications until the interval of Metric is that narrow.
type Precision struct {
	Metric        string
	RelativeError float64 // half width of the 95 % interval over the estimate
	MaxTime       time.Duration
}

// A Cluster is one Kafka cluster.
type Cluster struct {
	Name        string
	Version     Version
	Brokers     []Broker // ids 1..n in order
	Controllers int      // dedicated controllers (ids from 101); 0 = combined mode
	Combined    int      `json:",omitempty"` // brokers that are controllers too; 0: as many as usual
	// ControllerRacks are the racks that the dedicated controllers stand in.
	ControllerRacks []string `json:",omitempty"`
	Fleet           Fleet    `json:"-"` // what fails of it at random, which Faults has; the zero one: what the file says
	ELR             bool     // feature eligible.leader.replicas.version = 1
	Config          BrokerConfig
	Settings        []Setting        `json:",omitempty"` // Config as written, for real brokers; not part of the hash
	Others          []Setting        `json:"-"`          // what stands beside them: it became keys, or changes no answer
	Added           int              `json:",omitempty"` // how many of the last Brokers come with add_brokers
	Operator        *operator.Config `json:",omitempty"` // nil: nobody watches it
	Strimzi         *StrimziNames    `json:"-"`          // nil: the cluster is not read from manifests
}

// Version is a Kafka release line.
type Version uint8

// The release lines whose behaviour differs in the model (kafka.md 0.1).
const (
	V40 Version = iota + 1
	V41
	V42
	V43
)

// A Broker is a Kafka broker and the machine it runs on.
type Broker struct {
	ID       int // 1..n
	Rack     string
	Hardware *Hardware
}

// A Topic is one topic of one cluster.
type Topic struct {
	Name              string
	Cluster           int // index in Spec.Clusters
	Partitions        int
	ReplicationFactor int
	Assignment        [][]int // broker ids by partition, first preferred; nil = Kafka's own placement
	Config            TopicConfig
	Settings          []Setting `json:",omitempty"` // Config as written, for real brokers; not part of the hash
	Others            []Setting `json:"-"`          // as of a cluster
}

// EffectiveMinISR is how many replicas of so many must be in sync for acks=all: min.insync.replicas,
// and never more than there are (core/.../cluster/Partition.scala, effectiveMinIsr; KAFKA-15583).
func EffectiveMinISR(minISR, replicas int) int { return min(minISR, replicas) }

// EffectiveMinISR is that of the topic.
func (t *Topic) EffectiveMinISR() int {
	return EffectiveMinISR(t.Config.MinInsyncReplicas, t.ReplicationFactor)
}

// LacksSpareReplica reports whether a replicated topic falls below min.insync.replicas when any one replica is down.
// It is false for a nil topic.
func (t *Topic) LacksSpareReplica() bool {
	return t != nil && t.ReplicationFactor > 1 && t.EffectiveMinISR() == t.ReplicationFactor
}

// Client is whose defaults and habits a client has.
type Client uint8

// The clients that the model knows (kafka.md B.3).
const (
	Java Client = iota + 1
	FranzGo
)

// Uses reports whether some producer or group is on a client's library.
func (s *Spec) Uses(c Client) bool {
	return slices.ContainsFunc(s.Producers, func(p Producer) bool { return p.Client == c }) ||
		slices.ContainsFunc(s.Groups, func(g Group) bool { return g.Client == c })
}

// Arrivals is how records are spread over time.
type Arrivals uint8

// Poisson arrivals have exponential gaps; Even ones are equally spaced in the
// integral of the rate. With AfterAck an instance sends its next record when the last one is
// answered, and the rate, where there is one, is the most that it offers.
const (
	Poisson Arrivals = iota + 1
	Even
	AfterAck
	Published // one for each call of the service that has the producer
)

// Planned says whether it is known before a run when records come.
func (a Arrivals) Planned() bool { return a != AfterAck && a != Published }

// Partitioner chooses the partition of a record without a key.
type Partitioner uint8

// The client's own partitioner, and the two wrappers of the Netflix talk.
const (
	DefaultPartitioner Partitioner = iota + 1
	AvoidUnderReplicated
	AvoidUnavailable
)

// Acks is what a producer waits for.
type Acks uint8

// Acknowledgement levels; the zero value is none of them.
const (
	AcksNone Acks = iota + 1
	AcksLeader
	AcksAll
)

// A Producer is a group of equal producer instances that share a rate.
type Producer struct {
	Name  string
	Topic int // index in Spec.Topics; of several, the first
	// Topics are all that it writes to, ascending, where there are several: the rate is
	// shared evenly. Writes has them in either case.
	Topics      []int    `json:",omitempty"`
	Standby     *Standby `json:",omitempty"` // nil: none
	Instances   int
	Rate        Curve // of the whole group
	RecordSize  RecordSize
	Arrivals    Arrivals
	Keys        Keys
	Client      Client
	Partitioner Partitioner
	Config      ProducerConfig
	Compression Compression   `json:"-"`          // for reports; the models use Config.CompressionRatio
	CommitEvery time.Duration `json:",omitempty"` // of a transactional one: how long its transactions last
	Settings    []Setting     `json:",omitempty"` // Config as written, for real clients; not part of the hash
	Options     []Setting     `json:",omitempty"` // client_options as written; not part of the hash
	Others      []Setting     `json:"-"`          // as of a cluster
}

// Writes are the topics that a producer writes to, as indices in Spec.Topics, ascending.
func (p *Producer) Writes() []int {
	if len(p.Topics) > 1 {
		return p.Topics
	}
	return []int{p.Topic}
}

// RecordSize is the serialized size of a record: fixed, or lognormal with this
// mean and 99th percentile.
type RecordSize struct {
	Mean  unit.Bytes
	P99   unit.Bytes // equals Mean when Fixed
	Fixed bool
}

// Keys says how records are keyed: Count distinct keys with Zipf exponent Skew.
// Count 0 means records without a key.
type Keys struct {
	Count int
	Skew  float64
}

// Protocol is a consumer group's rebalance protocol.
type Protocol uint8

// Rebalance protocols.
const (
	Eager Protocol = iota + 1
	Cooperative
	ConsumerProtocol // KIP-848
)

// CommitMode is when a group commits offsets.
type CommitMode uint8

// Commit modes (docs/contract.md).
const (
	CommitAfterProcessing  CommitMode = iota + 1 // the client's automatic commit of processed positions
	CommitAfterEachPoll                          // a commit after every processed poll
	CommitBeforeProcessing                       // the position is committed when records are handed out
)

// Delivery is what becomes of records whose member dies.
type Delivery uint8

// The deliveries. AtLeastOnce is what a group has by its CommitMode unless that is CommitBeforeProcessing.
const (
	AtMostOnce  Delivery = iota + 1 // processed when their offsets are committed, and not before
	AtLeastOnce                     // committed when they are processed
	ExactlyOnce                     // what a member reads and what it writes are one transaction
)

// Assignor is a classic group's partition assignor.
type Assignor uint8

// Assignors of the classic protocol.
const (
	RangeAssignor Assignor = iota + 1
	StickyAssignor
	RoundRobinAssignor
)

// Distribution is the law of a random duration.
type Distribution uint8

// Distributions of the processing time.
const (
	FixedTime Distribution = iota + 1
	ExponentialTime
	LognormalTime
)

// A Group is a consumer group.
type Group struct {
	Name       string
	Cluster    int
	Topics     []int // indices in Spec.Topics, ascending, each once
	Members    int   // consumers at the start, and always without an autoscaler
	Protocol   Protocol
	Processing Processing
	Commit     CommitMode
	Delivery   Delivery `json:",omitempty"` // AtMostOnce or ExactlyOnce; 0: as Commit says
	Client     Client
	Config     ConsumerConfig
	Settings   []Setting         `json:",omitempty"` // Config as written, for real clients; not part of the hash
	Options    []Setting         `json:"-"`          // client_options as written
	Others     []Setting         `json:"-"`          // as of a cluster
	Autoscaler *autoscale.Config // nil: Members is fixed
	// Startup is how long a member takes from the start of its process until it joins;
	// those that are there at the beginning have started before.
	Startup time.Duration `json:",omitempty"`
	Forward *int          `json:",omitempty"` // the topic into which it copies what it reads; nil: none
	// Writer is the producer with which each member writes there. It has the records that the group reads, and no
	// rate and size of its own.
	Writer *Producer `json:",omitempty"`
	State  *State    `json:",omitempty"` // nil: it keeps none
	Nodes  *Nodes    `json:",omitempty"` // nil: there is always room for a member
	// Concurrency is the number of consumers in each pod; 0 stands for 1. Members is a multiple of it.
	// The Autoscaler's limits and the room on Nodes count pods.
	Concurrency int `json:",omitempty"`
	// MembersAreConsumers is true if Concurrency was imported from a file, so that the scenario's members
	// key counts consumers instead of pods.
	MembersAreConsumers bool `json:"-"`
}

// MostMembers is how many members the group may have at a time.
func (g *Group) MostMembers() int {
	if g.Autoscaler == nil {
		return g.Members
	}
	return max(g.Members, g.Autoscaler.Max*g.PerPod())
}

// Processing is the work on one record.
type Processing struct {
	Time         time.Duration // mean
	Distribution Distribution
	P99          time.Duration // lognormal only; 0 otherwise
	Threads      int
	Calls        []int         `json:",omitempty"` // of services, one after the other, as indices in Spec.Services
	Waits        time.Duration `json:"-"`          // for them on average, while they have free threads
	Failing      *Failing      `json:",omitempty"` // nil: no record fails
}

// Shape is the form of a rate over time.
type Shape uint8

// Shapes of a rate.
const (
	ConstantRate Shape = iota + 1
	DiurnalRate        // smooth between trough and peak
	StepRate           // piecewise constant
	TraceRate          // linear between points
)

// A Curve is a rate over simulated time.
type Curve struct {
	Shape  Shape
	Peak   unit.Rate // constant: the rate; diurnal: the highest
	Trough unit.Rate // diurnal: the lowest (Peak / peak_to_trough)
	Period time.Duration
	Phase  time.Duration // highest at Period/2 + Phase
	// Weekend multiplies the rate on days 6 and 7 of each week of 7 periods; 1 when absent.
	Weekend float64
	Points  []RatePoint // steps and traces, ascending
	Begins  string      `json:"-"` // what the clock shows at the first point of a trace, as table.Moment writes it; "" where it has no clock
	Bursts  []Burst
}

// A RatePoint is the rate from At on (steps), or at At (traces).
type RatePoint struct {
	At   time.Duration
	Rate unit.Rate
}

// A Burst multiplies the curve: linear from 1 to Factor during Rise, Factor
// during Hold, linear back during Decay.
type Burst struct {
	At, Rise, Hold, Decay time.Duration
	Factor                float64
}

// Hardware is a machine profile: data, with a source for each figure in the
// profile's file. All rates are per machine.
type Hardware struct {
	Name          string
	Cores         int           // vCPU
	Speed         float64       // relative core speed, m5 = 1
	NetworkBase   unit.ByteRate // each direction, sustained
	NetworkBurst  unit.ByteRate // each direction, while burst credit lasts; equal to base without burst
	NetworkCredit time.Duration // full-burst time of a full bucket; 0 without burst
	RTTSameRack   Latency
	RTTCrossRack  Latency
	DiskWrite     unit.ByteRate
	DiskRead      unit.ByteRate
	DiskBurst     unit.ByteRate // write burst (gp2, EBS); equal to DiskWrite without burst
	DiskCredit    time.Duration
	DiskShared    bool    // one disk under all brokers (containers on one machine)
	NetworkShared bool    // one link under all brokers
	CPUShared     bool    // one set of cores under all brokers
	Fsync         Latency // one fdatasync
	DiskSeek      time.Duration
	CPUPerMB      time.Duration // vCPU time for 10^6 bytes moved, at this machine's own speed
	CPUPerRequest time.Duration // vCPU time a request
	CPUIdle       float64       // vCPU always in use, a broker
	CPUOther      float64       `json:",omitzero"` // vCPU of the machine in use by neither brokers nor clients: its kernel, other processes
	Wakeup        Latency       // from work being ready until a thread that waits for it begins
	ClientDelay   Latency       // a client's own way from deciding on a request to its leaving, and from an answer's arrival to who asked
	ClientCPU     time.Duration // vCPU time of the brokers' machine that a client takes for a request and its answer; 0 where clients run elsewhere
	JavaClientCPU time.Duration `json:",omitzero"` // the same of a client on Kafka's own library; 0: as much as ClientCPU
	ReplicaDelay  Latency       // what a replica fetcher takes from an answer's arrival to its next fetch, beside processor time
	MetadataApply Latency       // from a metadata record's arrival at a broker until the broker acts on it
	GCEvery       Latency       `json:",omitzero"` // vCPU time that a broker uses between two collections of garbage; 0: it collects none
	GCPause       Latency       `json:",omitzero"` // for which a collection stops all threads of a broker
	PageCache     unit.Bytes    // a broker's
	RecoveryRate  unit.ByteRate // log recovery, bytes/s a thread
	CleanLoad     Latency       // start of the process until it is ready to be unfenced, clean logs; each start draws its own
	PricePerHour  float64       // USD
	Disk          unit.Bytes    `json:",omitempty"` // what a broker's log directory holds; 0: it is not known, and never full
}

// Latency is a lognormal delay given by its median and 99th percentile.
type Latency struct {
	Median time.Duration
	P99    time.Duration
}

// Objective is a condition on the result, judged with confidence.
type Objective struct {
	Expression string // as written
	Aggregate  Aggregate
	Quantile   float64 // AggregateQuantile: 0..1
	Metric     string  // with its labels as written: lag.records{group=g}
	Op         Op
	Value      float64 // in base units: s, bytes, ratio, records
	// Probability: P(Metric InnerOp InnerValue) Op Value.
	InnerOp    Op
	InnerValue float64
	Alert      *AlertObjective `json:",omitempty"` // nil: it judges a metric
}

// Aggregate is what of a metric an objective judges.
type Aggregate uint8

// Aggregates; the zero value is the plain metric.
const (
	AggregateNone Aggregate = iota
	AggregateMean
	AggregateMin
	AggregateMax
	AggregateMedian
	AggregateQuantile
	AggregateProbability
)

// Op is a comparison.
type Op uint8

// Comparisons.
const (
	OpLess Op = iota + 1
	OpLessEqual
	OpGreater
	OpGreaterEqual
	OpEqual
	OpNotEqual
)

// A Problem is one thing wrong with a file.
type Problem struct {
	File         string
	Line, Column int    // from 1
	Message      string // what is wrong; what would be right
	Planes       Plane  // in Spec.Unsupported: those that cannot do it
	Doubt        bool   // in Spec.Warnings: what was simulated may not be what the files mean, and reports say so first
}
