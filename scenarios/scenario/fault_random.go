package scenario

import (
	"math"
	"slices"
	"time"
)

// FaultDistribution is the distribution of the time between failures.
type FaultDistribution uint8

// Distributions of random faults.
const (
	ExponentialFaults FaultDistribution = iota // the failure rate does not depend on age
	WeibullFaults
	LognormalFaults
	TracedFaults // failure times come from a trace file
)

// String returns the name of the distribution as a scenario file writes it.
func (l FaultDistribution) String() string {
	switch l {
	case ExponentialFaults:
		return "exponential"
	case WeibullFaults:
		return "weibull"
	case LognormalFaults:
		return "lognormal"
	case TracedFaults:
		return "trace"
	default:
		return "unknown law"
	}
}

// FaultProcess describes a random fault: the time between failures of each unit, and a fixed or
// random downtime.
type FaultProcess struct {
	Law         FaultDistribution `json:",omitempty"`
	MTBF        time.Duration     // mean time between failures, for exponential and Weibull faults
	PerYear     float64           `json:",omitempty"` // failures per unit and Year; replaces MTBF, because a Duration ends at 292 years
	Shape       float64           `json:",omitempty"` // shape parameter of the Weibull distribution
	Median, P99 time.Duration     `json:",omitempty"` // parameters of the lognormal distribution
	Failures    []TracedFailure   `json:",omitempty"` // the failures read from a trace file
	Each        string            // unit that fails: broker, disk, machine, rack, cluster, controller or client; "" for a trace
	Duration    RandomDuration

	// Together selects the brokers that fail when a unit fails. The zero value selects only the
	// unit itself.
	Together CorrelatedFailure `json:",omitzero"`
	// Emptied is the fraction of the affected machines that return without their data
	// (MachineLoss).
	Emptied float64 `json:",omitempty"`
	// Cause briefly describes a fault that comes from a fleet preset. It is empty for faults that
	// the scenario file lists itself.
	Cause string `json:",omitempty"`
	// Human is true if the fault is a human error, against which no replication factor protects.
	Human bool `json:",omitempty"`
}

// CorrelatedFailure selects the brokers that a single failure of a unit affects together: some
// brokers of a rack or cluster, or a broker along with others in its rack. One of Brokers, Share
// and Copies determines how many.
type CorrelatedFailure struct {
	Brokers int           // fixed number of affected brokers
	Share   float64       // probability that each broker is affected
	Copies  bool          // affects all brokers with a replica of one partition
	Within  time.Duration // time from the first to the last failure; 0 means simultaneous
}

// Day is 24 hours.
const Day = 24 * time.Hour

// Year is 365.25 days.
const Year = 8766 * time.Hour

// A TracedFailure is one failure from a trace file.
type TracedFailure struct {
	At     time.Duration
	Target Target
}

// RandomDuration is a duration that is fixed, exponentially distributed or lognormally distributed.
type RandomDuration struct {
	Distribution Distribution
	Mean         time.Duration // for fixed and exponential durations
	Median, P99  time.Duration // for lognormal durations
}

// SkippedRandomFaultsWarning is the warning for a run in which some random faults had no available
// target.
const SkippedRandomFaultsWarning = "random faults were skipped where their target was down already, or not there"

// z99 is the 99th percentile of the standard normal distribution.
const z99 = 2.3263478740408408

// lognormalMean returns the mean of a lognormal distribution: median × exp(σ²/2), with σ =
// ln(p99/median)/z99.
func lognormalMean(median, p99 time.Duration) float64 {
	sigma := math.Log(float64(p99)/float64(median)) / z99
	return float64(median) * math.Exp(sigma*sigma/2)
}

// MeanUptime returns the mean time from a unit's recovery to its next failure, in nanoseconds.
func (p *FaultProcess) MeanUptime() float64 {
	switch {
	case p.Law == LognormalFaults:
		return lognormalMean(p.Median, p.P99)
	case p.PerYear > 0:
		return float64(Year) / p.PerYear
	}
	return float64(p.MTBF)
}

// MeanDowntime returns the mean time that a failed unit stays down, in nanoseconds.
func (d *RandomDuration) MeanDowntime() float64 {
	if d.Distribution == LognormalTime {
		return lognormalMean(d.Median, d.P99)
	}
	return float64(d.Mean)
}

// FailureUnits returns the targets that fail independently under a random fault.
func (s *Spec) FailureUnits(f *Fault) []Target {
	var units []Target
	for i := range s.Clusters {
		if f.Target.Kind == TargetCluster && f.Target.Cluster != i {
			continue
		}
		if f.Process.Each == "client" {
			units = append(units, s.clientTargets(f.Kind, i)...)
			continue
		}
		units = append(units, s.Clusters[i].failureUnits(f.Process.Each, i)...)
	}
	return units
}

// failureUnits returns the cluster's units of the given type. Each broker has one disk and one
// machine, so both are represented by the broker.
func (c *Cluster) failureUnits(each string, clusterIndex int) []Target {
	var units []Target
	switch each {
	case "broker", "disk", "machine":
		units = slices.Grow(units, len(c.Brokers))
		for b := range c.Brokers {
			units = append(units, Target{Kind: TargetBroker, Cluster: clusterIndex, Node: b + 1})
		}
	case "cluster":
		units = append(units, Target{Kind: TargetCluster, Cluster: clusterIndex})
	case "rack":
		for _, rack := range c.AllRacks() {
			units = append(units, Target{Kind: TargetRack, Cluster: clusterIndex, Rack: rack})
		}
	case "controller":
		for v := range c.Controllers {
			units = append(units, Target{Kind: TargetController, Cluster: clusterIndex, Node: 101 + v})
		}
		if c.Controllers == 0 {
			for _, b := range c.VotingBrokers() {
				units = append(units, Target{Kind: TargetController, Cluster: clusterIndex, Node: b + 1})
			}
		}
	}
	return units
}

// clientTargets returns the clients of a cluster that a fault of the given kind can affect.
func (s *Spec) clientTargets(kind FaultKind, cluster int) []Target {
	var all []Target
	if kind == ProducerCrash {
		for i := range s.Producers {
			p := &s.Producers[i]
			for n := range p.Instances {
				if s.Topics[p.Topic].Cluster == cluster {
					all = append(all, Target{Kind: TargetProducer, Cluster: cluster, Producer: i, Node: n + 1})
				}
			}
		}
		return all
	}
	for i := range s.Groups {
		g := &s.Groups[i]
		for n := range g.MaxMembers() {
			if g.Cluster == cluster {
				all = append(all, Target{Kind: TargetMember, Cluster: cluster, Group: i, Node: n + 1})
			}
		}
	}
	return all
}

// FailuresPerYear returns the mean number of failures of a random fault in a Year, summed over all
// its units. A unit can fail only while it is up, and a unit that never recovers counts as replaced
// immediately. The result is 0 for a trace.
func (s *Spec) FailuresPerYear(f *Fault) float64 {
	p := f.Process
	if p.Law == TracedFaults {
		return 0
	}
	downtime := p.Duration.MeanDowntime()
	if p.Duration.Mean == Forever {
		downtime = 0
	}
	return float64(len(s.FailureUnits(f))) * float64(Year) / (p.MeanUptime() + downtime)
}

// YearsHint is the suffix of warnings that do not apply when the scenario is simulated over years.
const YearsHint = "--years says what it costs in years"
