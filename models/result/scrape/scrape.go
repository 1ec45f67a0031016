// Package scrape models what Prometheus would have scraped during one run. The simulation records
// the state of brokers, partitions and consumer groups at each scrape in a Run. The Families
// function maps that state to the metric names that exporters use.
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

// A Clock defines the times at which Prometheus scrapes a run. Scrapes 1 to Count−1 happen while
// the producers generate load, and scrape 0 shows the cluster just before the load starts.
type Clock struct {
	Start, Step time.Duration // Start is the time of scrape 0 and is negative
	Count       int

	initialMetadataAge time.Duration // age of kafka_exporter's cached metadata at scrape 0
}

// timeResolution is the interval at which the batch model samples the cluster's state. Scrape times
// are multiples of this interval.
const timeResolution = 50 * time.Millisecond

// NewClock returns the scrape times of a run. The first scrape has a random offset, because real
// faults are not synchronized with scrapes.
func NewClock(spec *scenario.Spec, seed uint64) Clock {
	step := spec.Scrape.EffectiveInterval()
	stream := rng.New(seed, "prometheus", "phase")
	c := Clock{Start: stream.UniformDuration(0, min(step, spec.Duration)-1).Truncate(timeResolution) - step, Step: step}
	c.Count, c.initialMetadataAge = c.FirstScrapeAtOrAfter(spec.Duration), stream.UniformDuration(0, metadataRefreshInterval-1)
	return c
}

// At returns the time of scrape k, relative to the start of the run.
func (c Clock) At(k int) time.Duration { return c.Start + time.Duration(k)*c.Step }

// FirstScrapeAtOrAfter returns the index of the first scrape at or after the given time.
func (c Clock) FirstScrapeAtOrAfter(at time.Duration) int {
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

// A Run holds the state of the clusters at each Prometheus scrape of one simulation run. Any
// TimeSeries in it that is computed on demand must also accept negative scrape indices, which
// denote the time before the run.
type Run struct {
	Spec *scenario.Spec // the scenario, including the random faults drawn for this run
	Clock
	Nodes        []Node       // the brokers of all clusters, followed by the dedicated controllers
	Partitions   []Partition  // ordered by topic and partition number
	Groups       []Group      // indexed like Spec.Groups
	AckedRecords []TimeSeries // acknowledged records so far, indexed like Spec.Producers

	// SimulateWithoutFaults repeats the run with the same random numbers but without injected
	// faults. It may be nil.
	SimulateWithoutFaults func(context.Context) (*Run, error)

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

	Up               TimeSeries // 1 while the process is running and not paused
	ActiveController TimeSeries // 1 while the node is the active controller
	Fenced           TimeSeries // 1 while the controller has fenced the broker
	BrokerState      TimeSeries // BrokerStarting, BrokerRunning or BrokerStopping

	Incarnation         TimeSeries           // changes when the broker's process restarts
	UnresponsivePeriods []UnresponsivePeriod // periods in which the broker was unresponsive

	RequestHandlerIdleFraction, NetworkThreadIdleFraction TimeSeries // idle fraction of the I/O threads and the network threads since the previous scrape
	RequestQueueSize                                      TimeSeries // number of requests waiting for an I/O thread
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

// A Partition holds the state of one partition at each scrape. All its time series are NaN while
// the partition does not exist.
type Partition struct {
	Topic, Number int

	Leader, PreferredLeader       TimeSeries // indices into Run.Nodes, according to the controller's metadata
	ReplicaCount, ISRSize, MinISR TimeSeries // ReplicaCount excludes AddingReplicas, as the brokers' metrics do
	AddingReplicas                TimeSeries // number of replicas that a running reassignment is adding
	HighWatermark                 TimeSeries
	AppendedRecords               TimeSeries // cumulative number of records appended by the partition's leaders, committed or not
	ISRShrinks, ISRExpands        TimeSeries // cumulative counts since the start of the run
	UncleanElections              TimeSeries // cumulative count since the start of the run
	ReplicaLogs                   []ReplicaLog

	internalTopic *internalTopic // set for a partition of an internal topic; Topic, HighWatermark and AppendedRecords are then unset
}

// A ReplicaLog holds the log size of one replica of a partition, and the node that stores it.
type ReplicaLog struct {
	Node  int
	Bytes TimeSeries
}

// A Group holds the state of a consumer group at each scrape.
type Group struct {
	CoordinatorUp TimeSeries // 1 while the group's coordinator responds
	MemberCount   TimeSeries // number of members according to the coordinator
	LagSeconds    TimeSeries // age of the oldest record that the group has not processed
	Offsets       []GroupOffset
}

// A GroupOffset holds a consumer group's committed offset in one partition.
type GroupOffset struct {
	Partition       int // index into Run.Partitions
	CommittedOffset TimeSeries
}

// HistoryBeforeRun is how long a cluster is assumed to have been in its initial state before a run
// starts. It exceeds a week, for alerting rules that look that far back.
const HistoryBeforeRun = 8 * 24 * time.Hour

// FirstFaultTime returns the start time of the first fault, and false if no fault starts before the
// load ends.
func (r *Run) FirstFaultTime() (time.Duration, bool) {
	first := scenario.Forever
	for i := range r.Spec.Faults {
		first = min(first, r.Spec.Faults[i].At)
	}
	return first, first < r.Spec.Duration
}

// baselineScrapeIndex returns the index of the scrape that represents the cluster's state before
// the run. This is the last scrape that is both within the first minute and before any injected
// fault. It returns 0 if there is no such scrape, or if the scrape is so early that hardly any
// records have been produced.
func (r *Run) baselineScrapeIndex() int {
	first, _ := r.FirstFaultTime()
	k := min(r.FirstScrapeAtOrAfter(min(first, time.Minute)), r.Count) - 1
	if k < 1 || r.At(k) < 2*time.Second {
		return 0
	}
	return k
}

// extendCounterBeforeRun extrapolates a counter into the time before the run, for alerting rules
// that look back. Before the run, the counter grows at the initial rate of the reference counter.
// It stays as far behind the reference as it is at the baseline scrape, as a committed offset
// trails the high watermark.
func (r *Run) extendCounterBeforeRun(counter, reference TimeSeries) TimeSeries {
	k, behind := r.baselineScrapeIndex(), 0.0
	if k > 0 {
		behind = reference.At(k) - counter.At(k)
	} else {
		k = r.Count - 1
	}
	rate := reference.At(k) / max(r.At(k).Seconds(), 1)
	if !(rate > 0) || math.IsNaN(reference.At(0)) {
		return counter
	}
	before := math.Floor(rate * HistoryBeforeRun.Seconds())
	return ComputedSeries(func(k int) float64 {
		if k > 0 {
			return before + counter.At(k)
		}
		return max(0, before+math.Floor(rate*r.At(k).Seconds())-behind)
	})
}

// A TimeRange is a time interval within a run. Both ends are inclusive.
type TimeRange struct{ From, To time.Duration }

// DegradedPeriods returns one time range per injected fault. Each range starts with the fault, and
// ends at the first scrape at which the fault is over and the cluster has recovered.
func (r *Run) DegradedPeriods() []TimeRange {
	var all []TimeRange
	for i := range r.Spec.Faults {
		f := &r.Spec.Faults[i]
		k, before := r.FirstScrapeAtOrAfter(f.At+min(r.nominalFaultDuration(f), r.Spec.Duration)), max(r.FirstScrapeAtOrAfter(f.At)-1, 0)
		for k < r.Count && !r.hasRecovered(k, before) {
			k++
		}
		all = append(all, TimeRange{f.At, r.At(k)})
	}
	return all
}

// nominalFaultDuration returns how long a fault lasts according to its configuration.
func (r *Run) nominalFaultDuration(f *scenario.Fault) time.Duration {
	switch {
	case f.Kind != scenario.RollingRestart:
		return f.Duration
	case f.Target.Kind == scenario.TargetGroupMember:
		g := &r.Spec.Groups[f.Target.Group]
		return time.Duration(g.MaxPods()) * (f.Duration + g.Startup + f.Pause)
	}
	c := &r.Spec.Clusters[f.Target.Cluster]
	return time.Duration(len(c.Brokers)) * (max(f.Duration, c.Config.SessionTimeout) + c.Brokers[0].Hardware.CleanLoad.P99 + f.Pause)
}

// hasRecovered reports whether the nodes, the ISRs and the consumer lag are no worse at scrape k
// than at the scrape with the index before.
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
