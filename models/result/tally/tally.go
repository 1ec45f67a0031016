// Package tally holds the raw counts of one run, simulated or measured, and converts them to metric
// values (result.Observation). Only this package defines the names, labels and order of those
// values, and how per-topic, per-producer and per-group values are combined into an overall value.
package tally

import (
	"time"

	"github.com/kafkasim/kafkasim/models/aggregation"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// RecordCounts counts a producer's records by outcome, such as delivered or lost.
type RecordCounts struct {
	Generated, Acked, Delivered                                          int64
	LostAcked, LostToFullBuffer, LostExpired                             int64
	LostUnconfirmed, LostToClientCrash                                   int64
	LostToRetention, LostSkipped                                         int64
	InFlightAtEnd, Truncated, WrittenButReportedFailed, DuplicatedWrites int64
}

func (r *RecordCounts) add(o *RecordCounts) {
	r.Generated += o.Generated
	r.Acked += o.Acked
	r.Delivered += o.Delivered
	r.LostAcked += o.LostAcked
	r.LostToFullBuffer += o.LostToFullBuffer
	r.LostExpired += o.LostExpired
	r.LostUnconfirmed += o.LostUnconfirmed
	r.LostToClientCrash += o.LostToClientCrash
	r.LostToRetention += o.LostToRetention
	r.LostSkipped += o.LostSkipped
	r.InFlightAtEnd += o.InFlightAtEnd
	r.Truncated += o.Truncated
	r.WrittenButReportedFailed += o.WrittenButReportedFailed
	r.DuplicatedWrites += o.DuplicatedWrites
}

// TopicRecords counts the records that one producer has sent to one topic.
type TopicRecords struct {
	RecordCounts
	MaxPossibleAckedLoss int64
	Ways                 RecordWays // add does not sum them
}

func (t *TopicRecords) add(o *TopicRecords) {
	t.RecordCounts.add(&o.RecordCounts)
	t.MaxPossibleAckedLoss += o.MaxPossibleAckedLoss
}

// A Producer holds the counts of one producer, summed over its instances.
type Producer struct {
	RecordCounts
	// maximum number of acknowledged records that the injected faults could have lost
	MaxPossibleAckedLoss int64
	Latency              *stats.Sketch // distribution of the produce latency, in nanoseconds

	ThrottledTime time.Duration // time for which the producer's quota throttled it

	// ByTopic divides the counts among the producer's topics, in the order of TopicIndexes. It may be
	// nil if the producer has only one topic.
	ByTopic []TopicRecords
	Ways    RecordWays // used only if ByTopic is nil
}

// topicRecords returns the counts of each of the producer's topics.
func (p *Producer) topicRecords() []TopicRecords {
	if p.ByTopic == nil {
		return []TopicRecords{{p.RecordCounts, p.MaxPossibleAckedLoss, p.Ways}}
	}
	return p.ByTopic
}

// SumTopics sets the producer's counts to the sum of ByTopic.
func (p *Producer) SumTopics() {
	var sum TopicRecords
	for k := range p.ByTopic {
		sum.add(&p.ByTopic[k])
	}
	p.RecordCounts = sum.RecordCounts
	p.MaxPossibleAckedLoss = sum.MaxPossibleAckedLoss
}

// A Topic holds the counts of one topic, aggregated over its partitions.
type Topic struct {
	CleanElections, UncleanElections, ISRShrinks, ISRExpands int64
	LongestProduceStall                                      time.Duration // longest produce stall of any partition
	// These fields hold how long the topic's partitions spent in each unhealthy state, summed over
	// the partitions.
	LeaderlessTime, UnderReplicatedTime, UnderMinISRTime, UnavailableTime time.Duration

	FailoverTimes *stats.Sketch // distribution of the leader failover times, in nanoseconds
	// longest time that any partition had been waiting for a new leader when the run ended
	LongestPendingFailover time.Duration
	// HasRecoveringReplica is true if, at the end of the run, an out-of-sync replica could still
	// catch up because its broker was not down permanently. UnderReplicatedTime is then only a
	// lower bound.
	HasRecoveringReplica bool

	Compaction Compaction // zero unless the topic is compacted
}

// A TopicConsumption holds the counts of one consumer group for one topic.
type TopicConsumption struct {
	DuplicatedRecords, OutOfOrderRecords int64
	DuplicateWays                        way.Counts
	// distribution of the end-to-end delivery latency of records, in nanoseconds
	DeliveryLatency                     *stats.Sketch
	CanProcessingFail                   bool // whether the scenario lets the processing of some records fail
	RetriedRecords, DeadLetteredRecords int64
	SupersededRecords                   int64 // records that compaction removed before the group read them
}

// A Group holds the counts of one consumer group.
type Group struct {
	Rebalances            int64
	LongestRebalancePause time.Duration // longest pause in consumption that a rebalance caused
	HasRebalancePause     bool          // whether any rebalance pause occurred
	LongestRestore        time.Duration // longest time that a member needed to read the changelog
	LagPeak               LagPeakTracker

	// distributions of consumer lag in records, in ns, and by committed offsets; each sample is
	// weighted by its duration in ns
	LagRecords, LagTime, CommittedOffsetLag *stats.Sketch
	// distribution of the number of members; each sample is weighted by its duration in ns
	MemberCountDistribution *stats.Sketch
	TotalMemberRunTime      time.Duration
	// longest time that a member waited for a Kubernetes node to run on
	LongestWaitForKubernetesNode time.Duration
	// total running time of the nodes in the group's node pool, in seconds
	NodeSeconds   float64
	ThrottledTime time.Duration // time for which the group's quota throttled it

	Windows *aggregation.Counts // window results; nil if the group has no windows

	// counts for each topic that the group consumes, in the order of the group's Topics in the scenario
	ConsumptionByTopic []TopicConsumption
}

// RequestCounts counts the requests of one service caller by outcome. A request and all its retries
// count as one.
type RequestCounts struct {
	Total, Answered, Failed, Dropped, InFlight int64
	FailedWays, DroppedWays                    way.Counts
	// distribution of the latency of answered requests, in nanoseconds
	Latency stats.Sketch
	// time from a request until all services and consumers have processed it (view.age), in ns
	TimeUntilWriteVisible stats.Sketch
	Wrong                 int64 // answered requests with a wrong result
	Rollout               RolloutCounts
}

// Add adds the counts and distributions in o to r, except for those of the rollout.
func (r *RequestCounts) Add(o *RequestCounts) {
	r.Total += o.Total
	r.Answered += o.Answered
	r.Failed += o.Failed
	r.Dropped += o.Dropped
	r.FailedWays.Merge(o.FailedWays)
	r.DroppedWays.Merge(o.DroppedWays)
	r.InFlight += o.InFlight
	r.Wrong += o.Wrong
	r.Latency.Merge(&o.Latency)
	r.TimeUntilWriteVisible.Merge(&o.TimeUntilWriteVisible)
}

// A Service holds the available and the busy thread-seconds of one service while the producers were
// generating load.
type Service struct{ AvailableThreadSeconds, BusyThreadSeconds float64 }

// A Utilization is the fraction of time for which a resource was busy. BusyFraction is valid only
// if Known is true.
type Utilization struct {
	BusyFraction float64
	Known        bool
}

// A Broker holds the throughput and utilization of one broker.
type Broker struct {
	// distributions of the broker's network and disk throughput, in bytes per second
	NetworkInBytesPerSecond, NetworkOutBytesPerSecond, DiskWriteBytesPerSecond *stats.Sketch
	// utilization of the broker's busiest resource during the load phase
	MeanUtilization Utilization
	// utilization of the broker's busiest resource in the busiest second
	PeakUtilization Utilization
}

// A ResourceUtilization holds the utilization of one kind of resource, such as CPU or disk, on the
// broker that uses it most.
type ResourceUtilization struct {
	Name                             string
	MeanUtilization, PeakUtilization Utilization // average utilization, and utilization in the busiest second
}

// Counts holds all raw counts of one run.
type Counts struct {
	Spec              *scenario.Spec
	Regions           Regions
	CrossZone         CrossZoneTraffic
	LoadPhaseDuration time.Duration // how long producers generated records
	Producers         []Producer    // counts of each producer, indexed like Spec.Producers
	// whether this run computed the worst-case loss, Producer.MaxPossibleAckedLoss
	HasMaxPossibleLoss bool
	// whether this run measured how long quotas throttled its producers and groups
	HasThrottledTimes bool
	Topics            []Topic // counts of each topic, indexed like Spec.Topics
	Groups            []Group // counts of each consumer group, indexed like Spec.Groups
	// throughput and utilization of each broker in all clusters, starting with broker 1
	Brokers               []Broker
	RequestCountsByCaller []RequestCounts // request outcomes of each caller of a service, indexed like Spec.Requests
	Services              []Service       // thread usage of each service, indexed like Spec.Services
	BrokerFencingCount    int64
	MeanUtilization       Utilization // utilization of the busiest resource on any broker during the load phase
	PeakUtilization       Utilization // utilization of the busiest resource on any broker in the busiest second
	Cleaner               Utilization // utilization of the log cleaner threads of the busiest broker
	UtilizationByResource []ResourceUtilization

	ConsumerNodeSeconds float64 // total node-seconds of all nodes that run consumers, during the load phase
	ClusterOperations   ClusterOperations
	Tiered              *TieredStorage // nil if tiered storage was not measured

	Paths []result.PathCounts // indexed like Spec.Paths; nil if they were not counted
}

// A LagPeakTracker tracks the peak of a consumer group's lag and how long that lag takes to drain.
type LagPeakTracker struct {
	baselineLag  int64 // consumer lag at the end of the warm-up, which is the reference level for draining
	peakLag      int64
	peakAt       time.Duration
	drainedAt    time.Duration
	isDrained    bool
	lastSampleAt time.Duration // time of the latest sample
}

// Observe records the consumer group's lag at a time since the start of the run. It tracks the peak
// lag and when that lag drained. Lag counts as drained once it has fallen 90 % of the way from the
// peak back to its value at the end of the warm-up. inWarmup must be true until the warm-up ends.
func (p *LagPeakTracker) Observe(at time.Duration, lag int64, inWarmup bool) {
	p.lastSampleAt = at
	if inWarmup {
		p.baselineLag = lag
	}
	if lag > p.peakLag {
		p.peakLag = lag
		p.peakAt = at
		p.isDrained = false
		return
	}
	if !p.isDrained && p.peakLag > 0 && lag <= p.baselineLag+(p.peakLag-p.baselineLag)/10 {
		p.drainedAt = at
		p.isDrained = true
	}
}

// DrainTime returns the time from the peak until the lag had drained. It returns false if there was
// no peak or the lag has not drained.
func (p *LagPeakTracker) DrainTime() (time.Duration, bool) {
	if !p.isDrained {
		return 0, false
	}
	return p.drainedAt - p.peakAt, true
}

// TimeSincePeak returns the time from the peak to the latest sample.
func (p *LagPeakTracker) TimeSincePeak() time.Duration { return p.lastSampleAt - p.peakAt }

// IsUndrained reports whether the lag has peaked and not yet drained.
func (p *LagPeakTracker) IsUndrained() bool { return p.peakLag > 0 && !p.isDrained }
