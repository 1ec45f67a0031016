// Package scrape is what Prometheus would have scraped of one run: how brokers, partitions and groups stood at each
// scrape, as a plane takes it down (Run), and what the exporters call that (Families).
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

// A Clock says when a run is scraped. Scrapes 1 to Count−1 fall into its load; scrape 0 has the cluster as it was
// just before.
type Clock struct {
	Start, Step time.Duration // Start, that of scrape 0, is below 0
	Count       int

	metadataAge time.Duration // of kafka_exporter's metadata at scrape 0
}

// grain is what the times of scrapes are multiples of: the batch plane looks at itself so often.
const grain = 50 * time.Millisecond

// NewClock draws the phase of a run's scrapes: a fault does not wait for one.
func NewClock(spec *scenario.Spec, seed uint64) Clock {
	step := spec.Scrape.Every()
	draws := rng.New(seed, "prometheus", "phase")
	c := Clock{Start: draws.UniformDuration(0, min(step, spec.Duration)-1).Truncate(grain) - step, Step: step}
	c.Count, c.metadataAge = c.From(spec.Duration), draws.UniformDuration(0, metadataRefresh-1)
	return c
}

// At is the time of a scrape since the start of the run.
func (c Clock) At(k int) time.Duration { return c.Start + time.Duration(k)*c.Step }

// From is the first scrape at a time of the run or after it.
func (c Clock) From(at time.Duration) int {
	return int((min(at, scenario.Forever/2) - c.Start + c.Step - 1) / c.Step)
}

// mostSamples is how many committed offsets of a run are kept, in 1 GiB.
const mostSamples = 1 << 27

// Affordable says why a scenario's scrapes do not fit into memory.
func Affordable(spec *scenario.Spec) error {
	read := len(spec.Topics)
	for g := range spec.Groups {
		for _, t := range spec.Groups[g].Topics {
			read += spec.Topics[t].Partitions
		}
	}
	if scrapes := int(spec.Duration / spec.Scrape.Every()); scrapes*read > mostSamples {
		return fmt.Errorf("scenario %s: alert rules would be evaluated on %d scrapes of %d partitions, which is too much; "+
			"simulate a shorter time, or scrape less often, as with --set scrape.interval=1min", spec.Name, scrapes, read)
	}
	return nil
}

// A Run is how everything stood at the scrapes of one replication. A flowing line answers for scrapes before 0 too.
type Run struct {
	Spec *scenario.Spec // with the faults that the replication has drawn
	Clock
	Nodes      []Node      // the brokers through all clusters, then dedicated controllers
	Partitions []Partition // by topic and number
	Groups     []Group     // as in Spec.Groups
	Sent       []Line      // acknowledged records, as in Spec.Producers

	// WithoutFaults simulates the same replication without its faults. It may be nil.
	WithoutFaults func(context.Context) (*Run, error)

	DiskFull   time.Duration // when the first disk was full; 0 if none was
	Overloaded bool          // some broker had more load than it could handle
	Dropped    bool          // producers dropped records or gave up on them
	// HasMaintenance is true if the run has deploys and restarts that Spec.Faults does not list.
	HasMaintenance bool

	internal []internalTopic
}

// A Node is the process of a broker, of a controller or of both.
type Node struct {
	Cluster, ID        int
	Broker, Controller bool

	Up     Line // 1: it runs and is not paused
	Active Line // 1: it is the active controller
	Fenced Line // 1: controllers have fenced the broker
	State  Line // one of the broker's states below

	Incarnation Line    // changes when the broker's process restarts
	Stalls      []Stall // of the broker

	HandlersIdle, NetworkIdle Line // share of the time of its I/O threads and network threads since the last scrape
	Queue                     Line // requests that wait for an I/O thread
}

// States of a broker, by their numbers in org.apache.kafka.metadata.BrokerState.
const (
	Starting = 1
	Running  = 3
	Stopping = 6
)

// FullQueue is the default of queued.max.requests, at which network threads stop reading.
const FullQueue = 500

// NoLeader is the leader of a partition that has none.
const NoLeader = -1

// A Partition is one of a topic of the scenario. None of its lines has a value while it does not exist.
type Partition struct {
	Topic, Number int

	Leader, Preferred        Line // places in Run.Nodes, as controllers have registered them
	Replicas, InSync, MinISR Line // Replicas excludes Adding, as the brokers' metrics do
	Adding                   Line // replicas that a running reassignment adds
	End                      Line // its high watermark
	Appended                 Line // records that its leaders have appended, committed or not
	Shrinks, Expands         Line // of its ISR, since the start
	Unclean                  Line // elections
	Copies                   []Copy

	internal *internalTopic // if not nil, Topic, End and Appended are unset
}

// A Copy is a replica of a partition.
type Copy struct {
	Node  int
	Bytes Line
}

// A Group is a consumer group.
type Group struct {
	Served  Line // 1: its coordinator answers
	Members Line // that the coordinator knows
	Behind  Line // seconds: the age of the oldest record that it has not processed
	Reads   []Read
}

// A Read is where a group stands in a partition.
type Read struct {
	Partition int // place in Run.Partitions
	Committed Line
}

// Past is for how long a cluster has been as it is at the start of a run, for rules that look back: a week and more.
const Past = 8 * 24 * time.Hour

// FirstFault is when the first fault begins; false: the load is over before any does.
func (r *Run) FirstFault() (time.Duration, bool) {
	first := scenario.Forever
	for i := range r.Spec.Faults {
		first = min(first, r.Spec.Faults[i].At)
	}
	return first, first < r.Spec.Duration
}

// calm is the scrape that tells how the cluster was in the past: the last one of the first minute, before
// anything breaks. It is 0 where there is none, or so early that hardly a record has come.
func (r *Run) calm() int {
	first, _ := r.FirstFault()
	k := min(r.From(min(first, time.Minute)), r.Count) - 1
	if k < 1 || r.At(k) < 2*time.Second {
		return 0
	}
	return k
}

// grown gives a count a past, in which it grew as another one does at the start and was behind it by as much.
func (r *Run) grown(count, like Line) Line {
	k, behind := r.calm(), 0.0
	if k > 0 {
		behind = like.At(k) - count.At(k)
	} else {
		k = r.Count - 1
	}
	rate := like.At(k) / max(r.At(k).Seconds(), 1)
	if !(rate > 0) || math.IsNaN(like.At(0)) {
		return count
	}
	before := math.Floor(rate * Past.Seconds())
	return Flowing(func(k int) float64 {
		if k > 0 {
			return before + count.At(k)
		}
		return max(0, before+math.Floor(rate*r.At(k).Seconds())-behind)
	})
}

// A Span is a time of a run, with both ends.
type Span struct{ From, To time.Duration }

// Broken is when something is: from the start of each fault until the first scrape after its end at which all is
// well again.
func (r *Run) Broken() []Span {
	var all []Span
	for i := range r.Spec.Faults {
		f := &r.Spec.Faults[i]
		k, before := r.From(f.At+min(r.lasts(f), r.Spec.Duration)), max(r.From(f.At)-1, 0)
		for k < r.Count && !r.well(k, before) {
			k++
		}
		all = append(all, Span{f.At, r.At(k)})
	}
	return all
}

// lasts is how long a fault does by its own keys.
func (r *Run) lasts(f *scenario.Fault) time.Duration {
	switch {
	case f.Kind != scenario.RollingRestart:
		return f.Duration
	case f.Target.Kind == scenario.TargetMember:
		g := &r.Spec.Groups[f.Target.Group]
		return time.Duration(g.MostPods()) * (f.Duration + g.Startup + f.Pause)
	}
	c := &r.Spec.Clusters[f.Target.Cluster]
	return time.Duration(len(c.Brokers)) * (max(f.Duration, c.Config.SessionTimeout) + c.Brokers[0].Hardware.CleanLoad.P99 + f.Pause)
}

// well reports whether nothing is worse at a scrape than at an earlier one.
func (r *Run) well(k, before int) bool {
	const usual = 1 // second that a group is behind more or less, without anybody noticing
	for i := range r.Nodes {
		if n := &r.Nodes[i]; n.Up.At(k) < n.Up.At(before) || n.Fenced.At(k) > n.Fenced.At(before) {
			return false
		}
	}
	for i := range r.Partitions {
		if p := &r.Partitions[i]; p.InSync.At(k) < min(p.InSync.At(before), p.Replicas.At(k)) || p.Adding.At(k) > p.Adding.At(before) {
			return false
		}
	}
	return !slices.ContainsFunc(r.Groups, func(g Group) bool { return g.Behind.At(k) > 2*g.Behind.At(before)+usual })
}
