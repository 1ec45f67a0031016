package scenario

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// FaultDistribution is the distribution of the time between failures.
type FaultDistribution uint8

// Distributions of random faults.
const (
	// ExponentialFaults has exponential times between failures: the failure rate does not depend on age.
	ExponentialFaults FaultDistribution = iota
	WeibullFaults
	LognormalFaults
	TraceFileFaults // failure times come from a trace file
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
	case TraceFileFaults:
		return "trace"
	default:
		return "unknown distribution"
	}
}

// FaultProcess describes a fault that recurs at random. Each failure unit, such as a broker or a
// rack, fails independently. FaultProcess holds the distribution of the time between a unit's
// failures, and a fixed or random downtime.
type FaultProcess struct {
	Law  FaultDistribution
	MTBF time.Duration // mean time between failures, for exponential and Weibull faults
	// failures per unit per year; used if the MTBF would overflow time.Duration (292 years)
	PerYear float64
	Shape   float64 // shape parameter of the Weibull distribution
	// median and 99th percentile of the time between failures, for lognormal faults
	Median, P99 time.Duration
	Failures    []TracedFailure // the failures read from a trace file
	// type of component that fails: broker, disk, machine, rack, cluster, controller or client; "" for a trace
	Each     string
	Duration RandomDuration

	// Together selects which brokers go down in one correlated failure. With the zero value, only
	// the failing unit (such as one broker or one rack) goes down.
	Together CorrelatedFailure
	// Emptied is the fraction of the affected machines that return without their data
	// (MachineLoss).
	Emptied float64
	// Cause briefly describes a random fault that a FailurePreset generated, such as "a disk dies".
	// It is empty for faults that the scenario file lists itself.
	Cause string
	// Human is true if the fault is a human error, against which no replication factor protects.
	Human bool
	// PairingFactor, unless it is 0, corrects PerYear for the share of paired failures at the fleet's rates.
	PairingFactor float64
	// PriorCut is how long the broker is cut off from the other brokers before it fails. It still reaches the clients and
	// dedicated controllers, so it removes its followers from the ISR. Only fleets have such faults.
	PriorCut time.Duration
}

// CorrelatedFailure selects the brokers that go down together in one random failure. They are
// either some of the brokers in a failing rack or cluster, or a failing broker and other brokers in
// its rack. One of the fields Brokers, Share and Copies determines their number.
type CorrelatedFailure struct {
	Brokers int           // fixed number of affected brokers
	Share   float64       // probability that each broker of the failing rack or cluster goes down
	Copies  bool          // true if the failure affects all brokers that have a replica of one partition
	Within  time.Duration // time from the first broker's failure to the last one's; 0 if they fail simultaneously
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
	Mean         time.Duration // mean duration, for the fixed and exponential distributions
	Median, P99  time.Duration // median and 99th percentile of the duration, for the lognormal distribution
}

// SkippedRandomFaultsWarning is the warning for a run in which some random faults had no available
// target.
const SkippedRandomFaultsWarning = "some random faults were skipped, because their target was already down or did " +
	"not exist"

// normalP99ZScore is the 99th percentile of the standard normal distribution.
const normalP99ZScore = 2.3263478740408408

// lognormalMean returns the mean of a lognormal distribution: median × exp(σ²/2), with σ =
// ln(p99/median)/z99.
func lognormalMean(median, p99 time.Duration) float64 {
	sigma := math.Log(float64(p99)/float64(median)) / normalP99ZScore
	return float64(median) * math.Exp(sigma*sigma/2)
}

// MeanUptimeNanos returns the mean time from the recovery of a broker or other failure unit to its
// next failure, in nanoseconds.
func (p *FaultProcess) MeanUptimeNanos() float64 {
	switch {
	case p.Law == LognormalFaults:
		return lognormalMean(p.Median, p.P99)
	case p.PerYear > 0:
		return float64(Year) / (p.PerYear * cmp.Or(p.PairingFactor, 1))
	}
	return float64(p.MTBF)
}

// MeanDowntimeNanos returns the mean of the distribution in nanoseconds, which is how long a failed
// component stays down on average.
func (d *RandomDuration) MeanDowntimeNanos() float64 {
	if d.Distribution == LognormalDistribution {
		return lognormalMean(d.Median, d.P99)
	}
	return float64(d.Mean)
}

// IndependentFailureTargets returns one target for each component, such as a broker or a rack, that
// the random fault f can affect. These components fail independently of each other.
func (s *Spec) IndependentFailureTargets(f *Fault) []Target {
	var units []Target
	for i := range s.Clusters {
		if f.Target.Kind == TargetCluster && f.Target.Cluster != i {
			continue
		}
		if f.Process.Each == "client" {
			units = append(units, s.clientTargets(f.Kind, i)...)
			continue
		}
		units = append(units, s.Clusters[i].independentFailureTargets(f.Process.Each, i)...)
	}
	return units
}

// independentFailureTargets returns one target for each component of the given type in the cluster, such as each
// broker or each rack. A broker has one disk and one machine, so the broker's target represents
// both.
func (c *Cluster) independentFailureTargets(unitType string, clusterIndex int) []Target {
	var units []Target
	switch unitType {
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
			units = append(units, Target{Kind: TargetController, Cluster: clusterIndex, Node: FirstControllerID + v})
		}
		if c.Controllers == 0 {
			for _, b := range c.VoterBrokerIndexes() {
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
				all = append(all, Target{Kind: TargetGroupMember, Cluster: cluster, Group: i, Node: n + 1})
			}
		}
	}
	return all
}

// FailuresPerYear returns the expected number of occurrences of a random fault per year, summed
// over all components (such as brokers or racks) that it can affect. A component can fail only
// while it is up. A component that never recovers counts as replaced immediately. The result is 0
// if the failure times come from a trace file.
func (s *Spec) FailuresPerYear(f *Fault) float64 {
	p := f.Process
	if p.Law == TraceFileFaults {
		return 0
	}
	downtime := p.Duration.MeanDowntimeNanos()
	if p.Duration.Mean == Forever {
		downtime = 0
	}
	return float64(len(s.IndependentFailureTargets(f))) * float64(Year) / (p.MeanUptimeNanos() + downtime)
}
