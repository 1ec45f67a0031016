// Package scrape models what Prometheus would have scraped during one run. A simulation model
// records the state of brokers, partitions and consumer groups at each scrape in a Run, and
// Families maps that state to the metric names that exporters use.
package scrape

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Clock defines the times at which a run is scraped. Scrapes 1 to Count−1 fall within the load
// phase, and scrape 0 shows the cluster just before it.
type Clock struct {
	Start, Step time.Duration // Start is the time of scrape 0 and is negative
	Count       int

	metadataAge time.Duration // age of kafka_exporter's cached metadata at scrape 0
}

// timeResolution is the interval at which the batch model samples its state. Scrape times are
// multiples of it.
const timeResolution = 50 * time.Millisecond

// NewClock returns the scrape times of a run. Their phase is random, because faults are not
// synchronized with scrapes.
func NewClock(spec *scenario.Spec, seed uint64) Clock {
	step := spec.Scrape.EffectiveInterval()
	stream := rng.New(seed, "prometheus", "phase")
	c := Clock{Start: stream.UniformDuration(0, min(step, spec.Duration)-1).Truncate(timeResolution) - step, Step: step}
	c.Count, c.metadataAge = c.FirstScrapeFrom(spec.Duration), stream.UniformDuration(0, metadataRefresh-1)
	return c
}

// At returns the time of scrape k, relative to the start of the run.
func (c Clock) At(k int) time.Duration { return c.Start + time.Duration(k)*c.Step }

// FirstScrapeFrom returns the index of the first scrape at or after the given time.
func (c Clock) FirstScrapeFrom(at time.Duration) int {
	return int((min(at, scenario.Forever/2) - c.Start + c.Step - 1) / c.Step)
}

// maxOffsetSamples is the maximum number of committed offset samples stored for one run. They take
// 1 GiB.
const maxOffsetSamples = 1 << 27

// CheckMemoryLimit returns an error if the scrapes of a scenario would need too much memory.
func CheckMemoryLimit(spec *scenario.Spec) error {
	partitionCount := len(spec.Topics)
	for g := range spec.Groups {
		for _, t := range spec.Groups[g].Topics {
			partitionCount += spec.Topics[t].Partitions
		}
	}
	if scrapes := int(spec.Duration / spec.Scrape.EffectiveInterval()); scrapes*partitionCount > maxOffsetSamples {
		return fmt.Errorf("scenario %s: alert rules would be evaluated on %d scrapes of %d partitions, which is too much; "+
			"simulate a shorter time, or scrape less often, as with --set scrape.interval=1min", spec.Name, scrapes, partitionCount)
	}
	return nil
}

// A Run holds the state of the clusters at each scrape of one replication. A Line made by
// Continuous must also return values for scrapes before 0.
type Run struct {
	Spec *scenario.Spec // includes the random faults drawn for this replication
	Clock
	Nodes        []Node      // the brokers of all clusters, followed by the dedicated controllers
	Partitions   []Partition // ordered by topic and partition number
	Groups       []Group     // indexed like Spec.Groups
	AckedRecords []Line      // acknowledged records so far, indexed like Spec.Producers

	// WithoutFaults simulates the same replication without its faults. It may be nil.
	WithoutFaults func(context.Context) (*Run, error)

	DiskFullAt        time.Duration // when the first disk became full; 0 if none did
	Overloaded        bool          // some broker had more load than it could handle
	HasDroppedRecords bool          // producers dropped records or gave up on them
	// HasMaintenance is true if the run has deploys and restarts that Spec.Faults does not list.
	HasMaintenance bool

	internalTopics []internalTopic
}

// A Node is a Kafka server process: a broker, a controller or both.
type Node struct {
	Cluster, ID            int
	IsBroker, IsController bool

	Up               Line // 1 while the process is running and not paused
	ActiveController Line // 1 while the node is the active controller
	Fenced           Line // 1 while the controller has fenced the broker
	State            Line // BrokerStarting, BrokerRunning or BrokerStopping

	Incarnation Line    // changes when the broker's process restarts
	Stalls      []Stall // periods in which the broker was unresponsive

	HandlersIdle, NetworkIdle Line // idle fraction of the I/O threads and the network threads since the previous scrape
	RequestQueueSize          Line // number of requests waiting for an I/O thread
}

// Broker states, numbered as in org.apache.kafka.metadata.BrokerState.
const (
	BrokerStarting = 1
	BrokerRunning  = 3
	BrokerStopping = 6
)

// MaxQueuedRequests is the default of queued.max.requests. Network threads stop reading when the
// request queue reaches this size.
const MaxQueuedRequests = 500

// NoLeader is the value of Partition.Leader while the partition has no leader.
const NoLeader = -1

// A Partition holds the state of one partition at each scrape. All its lines are NaN while the
// partition does not exist.
type Partition struct {
	Topic, Number int

	Leader, PreferredLeader       Line // indices into Run.Nodes, according to the controller's metadata
	ReplicaCount, ISRSize, MinISR Line // ReplicaCount excludes AddingReplicas, as the brokers' metrics do
	AddingReplicas                Line // number of replicas that a running reassignment is adding
	HighWatermark                 Line
	Appended                      Line // records that the partition's leaders have appended, committed or not
	ISRShrinks, ISRExpands        Line // cumulative counts since the start of the run
	UncleanElections              Line // cumulative count since the start of the run
	ReplicaLogs                   []ReplicaLog

	internal *internalTopic // set for a partition of an internal topic; Topic, HighWatermark and Appended are then unset
}

// A ReplicaLog holds the log size of one replica of a partition, and the node that stores it.
type ReplicaLog struct {
	Node  int
	Bytes Line
}

// A Group holds the state of a consumer group at each scrape.
type Group struct {
	CoordinatorUp Line // 1 while the group's coordinator responds
	Members       Line // number of members according to the coordinator
	LagSeconds    Line // age of the oldest record that the group has not processed
	Offsets       []GroupOffset
}

// A GroupOffset holds a consumer group's committed offset in one partition.
type GroupOffset struct {
	Partition int // index into Run.Partitions
	Committed Line
}

// HistoryLength is how long a cluster is assumed to have been in its initial state before a run
// starts. It exceeds a week, for alerting rules that look that far back.
const HistoryLength = 8 * 24 * time.Hour

// FirstFault returns the start time of the first fault, and false if no fault starts before the
// load ends.
func (r *Run) FirstFault() (time.Duration, bool) {
	first := scenario.Forever
	for i := range r.Spec.Faults {
		first = min(first, r.Spec.Faults[i].At)
	}
	return first, first < r.Spec.Duration
}

// baselineScrape returns the scrape that represents the cluster's state before the run: the last
// one within the first minute and before any fault. It returns 0 if there is no such scrape, or if
// it is so early that hardly any records have been produced.
func (r *Run) baselineScrape() int {
	first, _ := r.FirstFault()
	k := min(r.FirstScrapeFrom(min(first, time.Minute)), r.Count) - 1
	if k < 1 || r.At(k) < 2*time.Second {
		return 0
	}
	return k
}

// withHistory extends a counter into the time before the run. In that time the counter grows at the
// initial rate of reference, and trails reference by the same amount as at the baseline scrape.
func (r *Run) withHistory(counter, reference Line) Line {
	k, behind := r.baselineScrape(), 0.0
	if k > 0 {
		behind = reference.At(k) - counter.At(k)
	} else {
		k = r.Count - 1
	}
	rate := reference.At(k) / max(r.At(k).Seconds(), 1)
	if !(rate > 0) || math.IsNaN(reference.At(0)) {
		return counter
	}
	before := math.Floor(rate * HistoryLength.Seconds())
	return Continuous(func(k int) float64 {
		if k > 0 {
			return before + counter.At(k)
		}
		return max(0, before+math.Floor(rate*r.At(k).Seconds())-behind)
	})
}

// A Span is a time interval within a run. Both ends are inclusive.
type Span struct{ From, To time.Duration }

// DegradedSpans returns one span per fault. It lasts from the start of the fault until the first
// scrape after its end at which the cluster has recovered.
func (r *Run) DegradedSpans() []Span {
	var all []Span
	for i := range r.Spec.Faults {
		f := &r.Spec.Faults[i]
		k, before := r.FirstScrapeFrom(f.At+min(r.nominalFaultDuration(f), r.Spec.Duration)), max(r.FirstScrapeFrom(f.At)-1, 0)
		for k < r.Count && !r.hasRecovered(k, before) {
			k++
		}
		all = append(all, Span{f.At, r.At(k)})
	}
	return all
}

// nominalFaultDuration returns how long a fault lasts according to its configuration.
func (r *Run) nominalFaultDuration(f *scenario.Fault) time.Duration {
	switch {
	case f.Kind != scenario.RollingRestart:
		return f.Duration
	case f.Target.Kind == scenario.TargetMember:
		g := &r.Spec.Groups[f.Target.Group]
		return time.Duration(g.MaxPods()) * (f.Duration + g.Startup + f.Pause)
	}
	c := &r.Spec.Clusters[f.Target.Cluster]
	return time.Duration(len(c.Brokers)) * (max(f.Duration, c.Config.SessionTimeout) + c.Brokers[0].Hardware.CleanLoad.P99 + f.Pause)
}

// hasRecovered reports whether the nodes, the ISRs and the consumer lag at scrape k are no worse
// than at the earlier scrape before.
func (r *Run) hasRecovered(k, before int) bool {
	const lagToleranceSeconds = 1 // normal fluctuation of a group's lag
	for i := range r.Nodes {
		if n := &r.Nodes[i]; n.Up.At(k) < n.Up.At(before) || n.Fenced.At(k) > n.Fenced.At(before) {
			return false
		}
	}
	for i := range r.Partitions {
		if p := &r.Partitions[i]; p.ISRSize.At(k) < min(p.ISRSize.At(before), p.ReplicaCount.At(k)) || p.AddingReplicas.At(k) > p.AddingReplicas.At(before) {
			return false
		}
	}
	return !slices.ContainsFunc(r.Groups, func(g Group) bool { return g.LagSeconds.At(k) > 2*g.LagSeconds.At(before)+lagToleranceSeconds })
}
