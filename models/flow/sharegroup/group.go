package sharegroup

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Group holds what a share group needs beyond its Core. A consumer group has a nil Group, on which only the
// methods that document it may be called.
type Group struct {
	core        Core
	config      Config
	spec        *scenario.Group
	partitions  []topicPartition
	brokerCount int

	capacity   capacityPlan
	locks      lockList
	collapse   collapseTimer
	pollTime   time.Duration // longest poll of the last step
	outOfOrder float64
	// interruptedPolls counts, by topic, the polls without a backlog whose acknowledgement was lost.
	// Their size is known only from the baselines.
	interruptedPolls []way.Counts

	// These slices are indexed like partitions.
	stalledBatches  [][]stalledBatch
	openPolls       []openPolls
	failingWrites   [][]timespan.Span // when the writes of the partition's state use up their attempts
	expiryDurations []time.Duration   // how long the partition's polls have been too long for their locks
}

// Config holds what does not change while a group is simulated.
type Config struct {
	Run            *setup.Run
	GroupIndex     int     // in Spec.Groups
	BatchRecords   float64 // mean number of records in a producer's batch
	MaxPollRecords float64
	ShortestStep   time.Duration
	LoadEnd        sim.Time    // when the last record arrives
	Random         *rng.Stream // shared with the Core
}

// Input holds the results of earlier stages that affect a share group.
type Input struct {
	BrokerFaults      []faults.BrokerFault
	Incidents         *incidents.Stage
	WriteStalls       []effects.StreamStall
	PeakPartitionRate func(topic int) unit.Rate
}

// New returns a share group whose members have no partitions yet.
func New(core Core, config Config) *Group {
	spec := &config.Run.Spec.Groups[config.GroupIndex]
	partitions := partitionsOf(config.Run.Spec, spec)
	n := len(partitions)
	return &Group{
		core: core, config: config, spec: spec, partitions: partitions,
		brokerCount: len(config.Run.Spec.Clusters[spec.Cluster].Brokers),
		capacity:    newCapacityPlan(spec, n), interruptedPolls: make([]way.Counts, len(spec.Topics)),
		stalledBatches: make([][]stalledBatch, n), openPolls: make([]openPolls, n),
		failingWrites: make([][]timespan.Span, n), expiryDurations: make([]time.Duration, n),
	}
}

// Prepare takes in the faults and stalls of the run, and enables collapses. It returns the outages in which the
// group's state cannot be written.
func (s *Group) Prepare(in Input) []effects.ReadOutage {
	run := s.config.Run
	index := s.config.GroupIndex
	state := findStateOutages(run, in.Incidents, in.BrokerFaults, index, s.utilizationBefore)
	sample := newCollapseSampler(run, index, in.PeakPartitionRate)
	s.failingWrites = state.failingWrites
	s.collapse = newCollapseTimer(run.Seed, s.spec.Name, len(s.partitions), sample)
	s.addStalledBatches(in.WriteStalls)
	return state.readOutages
}

// utilizationBefore returns the load of the second before the given time, relative to the members' capacity.
func (s *Group) utilizationBefore(at sim.Time) float64 {
	return s.core.RecordsBetween(max(0, at.Add(-time.Second)), at) / s.core.UsualThroughput() /
		float64(max(1, s.spec.Members))
}

// Assign adds a member to a partition, or removes it, and returns the partition's members.
func (s *Group) Assign(v *rebalance.OwnershipChange) (members []int32) {
	s.capacity.assign(v)
	return s.capacity.partitions[v.Partition].members
}

// HasSeveralMembers reports whether a partition has more than one member. It is false for a nil Group.
func (s *Group) HasSeveralMembers(p int32) bool {
	return s != nil && len(s.capacity.partitions[p].members) > 1
}

// PartitionsInUse returns the partitions from which a member is taking records.
func (s *Group) PartitionsInUse(member int32) []int32 {
	if !s.core.IsWorking(member) {
		return nil
	}
	return s.capacity.members[member].partitions
}

// OutOfOrderRecords returns how many records the group has processed after a later one of the same partition.
func (s *Group) OutOfOrderRecords() float64 { return s.outOfOrder }

// Err returns the error with which the batch model has failed to sample collapses. It is nil for a nil Group.
func (s *Group) Err() error {
	if s == nil {
		return nil
	}
	return s.collapse.err
}
