// Package tally holds the raw counts of one run, simulated or measured, and converts them to metric
// values (result.Observation). Only this package defines the names, labels and order of those
// values, and how per-topic, per-producer and per-group values are combined into an overall value.
package tally

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// RecordCounts counts a producer's records by outcome, such as delivered or lost.
type RecordCounts struct {
	Generated, Acked, Delivered                                     int64
	LostAcked, LostBuffer, LostExpired                              int64
	LostUnconfirmed, LostClientCrash                                int64
	LostRetention, LostSkipped                                      int64
	InFlight, Truncated, WrittenButReportedFailed, DuplicatedWrites int64
}

// add adds the counts in o to r.
func (r *RecordCounts) add(o *RecordCounts) {
	r.Generated += o.Generated
	r.Acked += o.Acked
	r.Delivered += o.Delivered
	r.LostAcked += o.LostAcked
	r.LostBuffer += o.LostBuffer
	r.LostExpired += o.LostExpired
	r.LostUnconfirmed += o.LostUnconfirmed
	r.LostClientCrash += o.LostClientCrash
	r.LostRetention += o.LostRetention
	r.LostSkipped += o.LostSkipped
	r.InFlight += o.InFlight
	r.Truncated += o.Truncated
	r.WrittenButReportedFailed += o.WrittenButReportedFailed
	r.DuplicatedWrites += o.DuplicatedWrites
}

// A Producer holds the counts of one producer, summed over its instances.
type Producer struct {
	RecordCounts
	MaxPossibleAckedLoss int64         // maximum number of acknowledged records that the injected faults could have lost
	Latency              *stats.Sketch // produce.latency in ns

	ThrottledTime time.Duration // time for which the producer's quota throttled it
}

// A Topic holds the counts of one topic, aggregated over its partitions.
type Topic struct {
	CleanElections, UncleanElections, ISRShrinks, ISRExpands int64
	LongestProduceStall                                      time.Duration // longest produce stall of any partition
	// These durations are summed over the topic's partitions.
	LeaderlessTime, UnderReplicatedTime, UnderMinISRTime, UnavailableTime time.Duration

	FailoverTimes          *stats.Sketch // leader.failover in ns
	LongestPendingFailover time.Duration // longest time that any partition had been waiting for a new leader when the run ended
	// HasRecoveringReplica is true if the run ended while a replica was out of sync and its broker
	// was not down permanently. UnderReplicatedTime is then only a lower bound.
	HasRecoveringReplica bool
}

// A TopicConsumption holds the counts of one consumer group for one topic.
type TopicConsumption struct {
	Duplicated, OutOfOrder int64
	DeliveryLatency        *stats.Sketch // delivery.latency in ns
	CanProcessingFail      bool          // whether the scenario lets the processing of some records fail
	Retried, DeadLettered  int64
}

// A Group holds the counts of one consumer group.
type Group struct {
	Rebalances            int64
	LongestRebalancePause time.Duration // longest rebalance pause
	HasRebalancePause     bool          // whether any rebalance pause occurred
	LagPeak               LagPeakTracker

	LagRecords, LagTime, LagCommitted *stats.Sketch // consumer lag in records, in ns, and by committed offsets; weighted by duration in ns
	MemberCounts                      *stats.Sketch // group size; each sample is weighted by its duration in ns
	MemberTime                        time.Duration
	LongestWaitForNode                time.Duration // longest time that a member waited for a node
	NodeSeconds                       float64       // total running time of the nodes in the group's node pool, in seconds
	ThrottledTime                     time.Duration // time for which the group's quota throttled it

	ConsumptionByTopic []TopicConsumption // indexed like the group's Topics in the Spec
}

// RequestCounts counts the requests of one service caller by outcome. A request and all its retries
// count as one.
type RequestCounts struct {
	Total, Answered, Failed, Dropped, InFlight int64
	Latency                                    stats.Sketch // latency of answered requests, in ns
	TimeUntilWriteVisible                      stats.Sketch // time from a request until all services and consumers have processed it (view.age), in ns
}

// add adds the counts and distributions in o to r.
func (r *RequestCounts) add(o *RequestCounts) {
	r.Total += o.Total
	r.Answered += o.Answered
	r.Failed += o.Failed
	r.Dropped += o.Dropped
	r.InFlight += o.InFlight
	r.Latency.Merge(&o.Latency)
	r.TimeUntilWriteVisible.Merge(&o.TimeUntilWriteVisible)
}

// A Service holds the available and the busy thread-seconds of one service while the producers were
// generating load.
type Service struct{ ThreadSeconds, BusySeconds float64 }

// A Utilization is the fraction of time for which a resource was busy. BusyFraction is valid only
// if Known is true.
type Utilization struct {
	BusyFraction float64
	Known        bool
}

// A Broker holds the throughput and utilization of one broker.
type Broker struct {
	NetworkIn, NetworkOut, DiskWrite *stats.Sketch // distribution of the throughput, in bytes/s
	MeanUtilization                  Utilization   // utilization of the broker's busiest resource during the load phase
	PeakUtilization                  Utilization   // utilization of the broker's busiest resource in the busiest second
}

// A ResourceUtilization holds the utilization of one kind of resource, such as CPU or disk, on the
// broker that uses it most.
type ResourceUtilization struct {
	Name                             string
	MeanUtilization, PeakUtilization Utilization // average utilization, and utilization in the busiest second
}

// Counts holds all raw counts of one run.
type Counts struct {
	Spec               *scenario.Spec
	LoadDuration       time.Duration   // how long producers generated records
	Producers          []Producer      // indexed like Spec.Producers
	HasMaxPossibleLoss bool            // whether Producer.MaxPossibleAckedLoss is known
	HasThrottledTimes  bool            // whether the ThrottledTime of producers and groups is known
	Topics             []Topic         // indexed like Spec.Topics
	Groups             []Group         // indexed like Spec.Groups
	Brokers            []Broker        // brokers of all clusters, starting with broker 1
	Requests           []RequestCounts // indexed like Spec.Requests
	Services           []Service       // indexed like Spec.Services
	Fencings           int64
	MeanUtilization    Utilization // utilization of the busiest resource on any broker during the load phase
	PeakUtilization    Utilization // utilization of the busiest resource on any broker in the busiest second
	Resources          []ResourceUtilization

	NodeSeconds float64 // total node-seconds of all nodes that run consumers, during the load phase
	Operations  ClusterOperations
}

// A LagPeakTracker tracks the peak of a consumer group's lag and how long that lag takes to drain.
type LagPeakTracker struct {
	baselineLag  int64 // lag at the end of the warm-up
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
	if p.lastSampleAt = at; inWarmup {
		p.baselineLag = lag
	}
	if lag > p.peakLag {
		p.peakLag, p.peakAt, p.isDrained = lag, at, false
		return
	}
	if !p.isDrained && p.peakLag > 0 && lag <= p.baselineLag+(p.peakLag-p.baselineLag)/10 {
		p.drainedAt, p.isDrained = at, true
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
