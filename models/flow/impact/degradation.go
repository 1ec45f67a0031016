package impact

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Degradation is a state in which parts of one cluster work, but slowly: messages are delayed or
// lost, or disks or CPUs are slow.
type Degradation struct {
	ClusterIndex int
	// Faults are the active faults. Between[0] holds the resolved targets of each: single brokers,
	// controllers, group members, all clients, or producers, which are indexes into Writers. If
	// Between[1] of a network fault is empty, it stands for all other nodes.
	Faults []scenario.Fault
	// ThrottledBrokerIDs lists the brokers whose page caches can no longer absorb a slow disk.
	ThrottledBrokerIDs []int
	IsDiskCreditUsedUp bool    // a throttled disk has no burst credit left
	ThrottleRatio      float64 // multiple of its disk's speed at which a throttled broker writes; 0 means 1
	// AfterISRShrink selects the state after replica.lag.time.max.ms, when the followers that fall
	// behind have left the ISR.
	AfterISRShrink bool
	// HasBusyConnections is set if socket buffers may limit the load without any fault. Faults then
	// includes a network delay of zero.
	HasBusyConnections bool
	Duration           time.Duration
	Topics             []DegradedTopic // the cluster's topics that receive records
	Writers            []Writer
}

// A DegradedTopic is a topic of a degraded cluster.
type DegradedTopic struct {
	TopicIndex int // index into Spec.Topics
	Config     scenario.TopicConfig
	Replicas   [][]int // broker IDs for each partition, leader first
}

// A Writer is a set of producer instances that write to one topic at a constant rate, Rate.Peak.
// Topic is an index into Degradation.Topics.
type Writer struct {
	scenario.Producer
	RecordFractionByPartition []float64 // even if the records have no keys
}

// A DegradedState describes the throughput and the latency of a degraded cluster.
type DegradedState struct {
	Writers []DegradedWrites      // indexed like Degradation.Writers
	Topics  []DegradedReplication // indexed like Degradation.Topics
	Groups  []*DegradedReads      // indexed like Spec.Groups; nil for groups that consume none of the topics
}

// DegradedWrites describes the writes of one Writer.
type DegradedWrites struct {
	Limits []ThroughputLimit // one entry for each part of the records that queues up without bound
	PartialLatency
	LatencyWaits LatencyWaits // explains PartialLatency
	// PartitionWeights is the multiple of an even share that each partition accepts. It is nil unless the partitioner
	// moves records away from slow partitions.
	PartitionWeights []float64
}

// A ThroughputLimit is the highest rate at which brokers accept a fraction of a writer's records.
type ThroughputLimit struct {
	RecordFraction, RecordsPerSecond float64
	// RecoveryRecordsPerSecond is how fast the backlog is written once the faults have ended, or 0
	// if it was too small to measure.
	RecoveryRecordsPerSecond float64
	// QueueWaits explains the latencies in the sample, whose queue was still short. Their shares
	// show what limits the rate.
	QueueWaits LatencyWaits
}

// PartialLatency is the latency of the fraction of some records that does not queue up without
// bound.
type PartialLatency struct {
	Latency        stats.Sketch // in nanoseconds
	RecordFraction float64
}

// DegradedReplication describes the partitions of one topic.
type DegradedReplication struct {
	Partitions        []PartitionReplication
	LongestWriteStall time.Duration
	StallWait         wait.Observation // explains LongestWriteStall
	FollowerWait      wait.Observation // explains the under-replication
}

// PartitionReplication describes how well the followers of a partition keep up.
type PartitionReplication struct {
	// FollowerDeficit is the fraction of the appended records by which the slowest follower falls
	// behind, and CommitDeficit is the same for the high watermark. They are 0 for a bounded lag.
	FollowerDeficit, CommitDeficit float64
	// These are fractions of the time.
	UnderReplicatedFraction, UnderMinISRFraction float64
}

// DegradedReads describes the reads of one consumer group, excluding its processing time.
type DegradedReads struct {
	DeliveryByTopic []PartialLatency // indexed like Degradation.Topics
	// LagTime and LagRecords are nil if any of the group's records queue up without bound.
	// LagRecords must be multiplied by LagRecordsScale.
	LagTime, LagRecords *stats.Sketch
	LagRecordsScale     float64
	// DeliveryWaitsByTopic explains DeliveryByTopic, and LagWaits explains LagTime. If records queue up, LagWaits
	// explains the lag in the sample, whose queue was still short. Its shares then show what limits the rate.
	DeliveryWaitsByTopic []LatencyWaits
	LagWaits             LatencyWaits
	// BackoffAfterFaults is how long TCP's retransmission timers keep up a fetch limit once packet loss has ended.
	BackoffAfterFaults time.Duration

	fetchLimits map[connectionRoles]float64
	brokerRoles []role
	faults      []scenario.Fault
	groupIndex  int
}

// connectionRoles identifies the connections between consumers and brokers that the faults affect
// in the same way.
type connectionRoles struct{ broker, member role }

// HasFetchLimit reports whether any member fetches more slowly than records are committed.
func (r *DegradedReads) HasFetchLimit() bool { return len(r.fetchLimits) > 0 }

// FetchLimit returns how many records per second a member, counted from 1, can fetch from one
// partition on the given broker. ok is false if the member keeps up.
func (r *DegradedReads) FetchLimit(memberNumber, brokerID int) (recordsPerSecond float64, ok bool) {
	recordsPerSecond, ok = r.fetchLimits[connectionRoles{
		r.brokerRoles[brokerID-1], memberRole(r.faults, r.groupIndex, memberNumber),
	}]
	return recordsPerSecond, ok
}

// HasLaggingFollower reports whether any follower falls behind without bound.
func (s *DegradedState) HasLaggingFollower() bool { return s.LargestFollowerDeficit() > 0 }

// LargestFollowerDeficit returns the largest FollowerDeficit of any partition.
func (s *DegradedState) LargestFollowerDeficit() (largest float64) {
	for _, t := range s.Topics {
		for _, p := range t.Partitions {
			largest = max(largest, p.FollowerDeficit)
		}
	}
	return largest
}

// Degradation simulates a degraded cluster in the batch model, at the real load per broker. The
// draw argument selects one of several simulations, if they are cheap enough.
func (s *Sampler) Degradation(ctx context.Context, d *Degradation, draw int) (*DegradedState, error) {
	r := s.reduceDegradedCluster(d, draw)
	if d.HasBusyConnections {
		r.matchBusiestFetcher()
	}
	sample, err := s.simulateDegradation(ctx, r)
	if err == nil && r.extendFor(sample) {
		sample, err = s.simulateDegradation(ctx, r)
	}
	if err != nil {
		return nil, err
	}
	return r.scaleUp(sample), nil
}

func (s *Sampler) simulateDegradation(ctx context.Context, r *reducedDegradation) (*degradationSample, error) {
	return s.degradations.get(ctx, fmt.Sprint(cacheKey(r.spec), r.throttledBrokerIDs),
		func(ctx context.Context) (*degradationSample, error) {
			model, err := batch.New(r.spec)
			if err != nil {
				return nil, err
			}
			defer s.pool.acquire("a degraded cluster")()
			runner := s.pool.getRunner(model)
			defer s.pool.idleRunners.Put(runner)
			out, partitions, err := runner.MeasureThroughput(progress.NextPart(ctx), 0, r.throttledBrokerIDs)
			if err != nil {
				return nil, err
			}
			sample := r.summarize(out, partitions)
			for g := range sample.groups {
				sample.groups[g].lagWaits = runner.LagWaits(g)
			}
			return sample, nil
		})
}

// A role lists the sides of the faults that name a node. Nodes with the same role are
// interchangeable. The role of a node that no fault names is empty.
type role string

func roleOf(faults []scenario.Fault, namesNode func(scenario.Target) bool) (r role) {
	for i := range faults {
		for side, targets := range faults[i].Between {
			if slices.ContainsFunc(targets, namesNode) {
				r += role(fmt.Sprint(2*i+side, ","))
			}
		}
	}
	return r
}

func memberRole(faults []scenario.Fault, group, memberNumber int) role {
	return roleOf(faults, func(t scenario.Target) bool {
		return t.Kind == scenario.TargetGroupMember && t.Group == group && (t.Node == 0 || t.Node == memberNumber)
	})
}
