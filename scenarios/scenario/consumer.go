package scenario

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/unit"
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

// workerSession is how long Connect's workers wait for one that is silent: session.timeout.ms of DistributedConfig.java.
const workerSession = 10 * time.Second

// MovesTasks reports whether members are tasks of Kafka Connect, which others of its workers can take over.
func (g *Group) MovesTasks() bool { return g.Config.TaskDelay > 0 && g.MostMembers() > 1 }

// TasksReturn is when a task starts again whose worker is lost at a time: when scheduled.rebalance.max.delay.ms is over since
// the first one was lost, and not before, though its worker may be back (handleLostAssignments of
// IncrementalCooperativeAssignor.java). Those that were lost earlier return at the time before.
func (g *Group) TasksReturn(f *Fault, at, before time.Duration) time.Duration {
	if f.Kind == ConsumerCrash {
		at += workerSession
	}
	if delay := g.Config.TaskDelay; at >= before || at < before-delay {
		return at + delay
	}
	return before
}

// MigratesAt is from when members of a group start with the consumer protocol instead of the group's own; Forever: never.
func (s *Spec) MigratesAt(group int) time.Duration {
	at := Forever
	for i := range s.Faults {
		if f := &s.Faults[i]; f.Protocol != 0 && f.Target.Group == group {
			at = min(at, f.At)
		}
	}
	return at
}

// Migrated is a group as those members have it: without the settings that the broker decides now.
func (s *Spec) Migrated(group int) Group {
	g := s.Groups[group]
	g.Protocol, g.Config.Assignor = ConsumerProtocol, StickyAssignor
	g.Config.ApplyBrokerConfig(g.Protocol, &s.Clusters[g.Cluster].Config)
	g.Settings = slices.DeleteFunc(slices.Clone(g.Settings), func(s Setting) bool { return kafkaconfig.IsBrokerControlled(s.Name) || s.Name == "group.protocol" })
	return g
}

// A FetchWait estimates how fetch.min.bytes delays a group at the scenario's mean load.
type FetchWait struct {
	// Wait is how long a broker holds a fetch, at most fetch.max.wait.ms.
	Wait time.Duration
	// LimitsThroughput is true if every fetch waits in full and then returns less than has arrived
	// meanwhile, so that lag keeps growing.
	LimitsThroughput bool
}

// FetchWaitOf estimates the fetch wait of a group with the given number of members, assuming that
// partitions and load are spread evenly. A broker answers once the partitions of a fetch have
// fetch.min.bytes together, and each counts up to max.partition.fetch.bytes (DelayedFetch.tryComplete).
func (s *Spec) FetchWaitOf(g *Group, members int) FetchWait {
	c := &g.Config
	if c.FetchMinBytes <= 1 || members < 1 {
		return FetchWait{}
	}
	inflow := s.PartitionInflow(0)
	var partitions, total, busiest float64 // rates are in bytes per second
	for _, t := range g.Topics {
		n := float64(s.Topics[t].Partitions)
		partitions, total, busiest = partitions+n, total+n*inflow[t], max(busiest, inflow[t])
	}
	fetches := min(partitions, float64(members*len(s.Clusters[g.Cluster].Brokers))) // in flight at a time
	limit, longest := float64(c.PartitionFetchMax), c.FetchMaxWait.Seconds()
	if math.Ceil(partitions/fetches)*limit < float64(c.FetchMinBytes) {
		return FetchWait{Wait: c.FetchMaxWait, LimitsThroughput: busiest*longest > limit}
	}
	return FetchWait{Wait: time.Duration(min(longest, float64(c.FetchMinBytes)*fetches/total) * float64(time.Second))}
}

// A Standby is a topic of another cluster that takes a producer's new records while its
// own topics acknowledge nothing.
type Standby struct {
	Topic int           // index in Spec.Topics
	After time.Duration // without an acknowledgement
	Back  time.Duration // for which its own topics have been well again
}

// A State is what a stateful group keeps, such as windows or sums. It begins again at its
// last checkpoint, with the state that it had then.
type State struct {
	Size       unit.Bytes // of all members together
	Checkpoint time.Duration
	Restore    unit.ByteRate `json:",omitempty"` // how fast a member loads what it takes over
}

// DefaultRestoreRate is half of what RocksDB loads in bulk on a local SSD, 402 MB/s (its wiki, Performance Benchmarks,
// 7.2.2). Kafka Streams does not load in bulk since 2.6, so that compactions run beside it.
const DefaultRestoreRate = 200 * unit.ByteRate(unit.MB)

// HasWarmups reports whether the group has state and assigns it with the HighAvailabilityTaskAssignor
// of Kafka Streams. That assignor runs in the group's leader, so it needs the classic protocol.
func (g *Group) HasWarmups() bool {
	return g.State != nil && g.Config.Streams != StreamsConfig{} && g.Protocol != ConsumerProtocol
}

// A Switch is where a group goes on that moves to a copy of its topics in another cluster. The copy is taken to have every
// record, so that the topics themselves stand for it.
type Switch struct {
	Offsets Offsets
	// Every is emit.checkpoints.interval.seconds and sync.group.offsets.interval.seconds of MirrorMaker 2.
	Every time.Duration
}

// Offsets are those that a group finds there.
type Offsets uint8

// What it may find.
const (
	Translated Offsets = iota + 1 // by MirrorMaker 2
	Latest
	Earliest
)
