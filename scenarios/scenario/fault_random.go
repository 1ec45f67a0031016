package scenario

import (
	"math"
	"slices"
	"time"
)

// FaultLaw is by which law the times between failures come.
type FaultLaw uint8

// Laws of random faults.
const (
	ExponentialFaults FaultLaw = iota // the next one is as likely at any age
	WeibullFaults
	LognormalFaults
	TracedFaults // at the times of a file
)

// String returns the name of the distribution as a scenario file writes it.
func (l FaultLaw) String() string {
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

// FaultProcess is a random fault: times between failures of each unit, and a time away, fixed or
// random.
type FaultProcess struct {
	Law         FaultLaw      `json:",omitempty"`
	MTBF        time.Duration // the mean, of exponential and Weibull ones
	PerYear     float64       `json:",omitempty"` // how often each unit fails in a Year, in place of MTBF: a duration ends at 292 years
	Shape       float64       `json:",omitempty"` // Weibull
	Median, P99 time.Duration `json:",omitempty"` // lognormal
	Failures    []Failure     `json:",omitempty"` // of a trace
	Each        string        // broker, disk, machine, rack, cluster, controller, client; "" of a trace
	Duration    RandomDuration

	// Together is who is hit when a unit fails; the zero value is the unit itself.
	Together Together `json:",omitzero"`
	// Emptied is the share of the machines hit that come back without their data (MachineLoss).
	Emptied float64 `json:",omitempty"`
	// Cause is what happened, in a few plain words, of what a fleet brings; "" of what a file writes by itself.
	Cause string `json:",omitempty"`
	// Human is whether people do it, and no number of copies helps.
	Human bool `json:",omitempty"`
}

// Together is who is hit at once by one failure of a unit: of a rack's or a cluster's brokers, or
// beside a broker others of its rack. One of Brokers, Share and Copies says how many.
type Together struct {
	Brokers int           // that many
	Share   float64       // each of them with this probability
	Copies  bool          // all that have a copy of one partition
	Within  time.Duration // between the first and the last; 0: at the same time
}

// Day is 24 hours.
const Day = 24 * time.Hour

// Year is the length of one: 365.25 days.
const Year = 8766 * time.Hour

// A Failure is one of a trace.
type Failure struct {
	At     time.Duration
	Target Target
}

// RandomDuration is a fixed, exponential or lognormal time.
type RandomDuration struct {
	Distribution Distribution
	Mean         time.Duration // fixed, exponential
	Median, P99  time.Duration // lognormal
}

// SkippedAtRandom is the warning of a run in which random faults found nobody whom they could hit.
const SkippedAtRandom = "random faults were skipped where their target was down already, or not there"

// z99 is the 99th percentile of the standard normal distribution.
const z99 = 2.3263478740408408

// lognormalMean is median × exp(σ²/2), with σ = ln(p99/median)/z99.
func lognormalMean(median, p99 time.Duration) float64 {
	sigma := math.Log(float64(p99)/float64(median)) / z99
	return float64(median) * math.Exp(sigma*sigma/2)
}

// MeanUp is the mean time between a unit's return and its next failure, in nanoseconds.
func (p *FaultProcess) MeanUp() float64 {
	switch {
	case p.Law == LognormalFaults:
		return lognormalMean(p.Median, p.P99)
	case p.PerYear > 0:
		return float64(Year) / p.PerYear
	}
	return float64(p.MTBF)
}

// MeanAway is the mean time that a unit stays away, in nanoseconds.
func (d *RandomDuration) MeanAway() float64 {
	if d.Distribution == LognormalTime {
		return lognormalMean(d.Median, d.P99)
	}
	return float64(d.Mean)
}

// Units are what fails each on its own by a random fault.
func (s *Spec) Units(f *Fault) []Target {
	var units []Target
	for i := range s.Clusters {
		if f.Target.Kind == TargetCluster && f.Target.Cluster != i {
			continue
		}
		if f.Process.Each == "client" {
			units = append(units, s.clients(f.Kind, i)...)
			continue
		}
		units = append(units, s.Clusters[i].units(f.Process.Each, i)...)
	}
	return units
}

// units are the cluster's. Of disks and machines each broker has one, and is a unit with it.
func (c *Cluster) units(each string, number int) []Target {
	var units []Target
	switch each {
	case "broker", "disk", "machine":
		units = slices.Grow(units, len(c.Brokers))
		for b := range c.Brokers {
			units = append(units, Target{Kind: TargetBroker, Cluster: number, Node: b + 1})
		}
	case "cluster":
		units = append(units, Target{Kind: TargetCluster, Cluster: number})
	case "rack":
		for _, rack := range c.AllRacks() {
			units = append(units, Target{Kind: TargetRack, Cluster: number, Rack: rack})
		}
	case "controller":
		for v := range c.Controllers {
			units = append(units, Target{Kind: TargetController, Cluster: number, Node: 101 + v})
		}
		if c.Controllers == 0 {
			for _, b := range c.VotingBrokers() {
				units = append(units, Target{Kind: TargetController, Cluster: number, Node: b + 1})
			}
		}
	}
	return units
}

// clients are the clients of a cluster to which a kind of fault can happen.
func (s *Spec) clients(kind FaultKind, cluster int) []Target {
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
		for n := range g.MostMembers() {
			if g.Cluster == cluster {
				all = append(all, Target{Kind: TargetMember, Cluster: cluster, Group: i, Node: n + 1})
			}
		}
	}
	return all
}

// FailuresPerYear is how often a random fault comes in a Year, on average: of all its units
// together, each of which fails only while it is not away. What never returns counts as replaced at
// once. A trace has none.
func (s *Spec) FailuresPerYear(f *Fault) float64 {
	p := f.Process
	if p.Law == TracedFaults {
		return 0
	}
	away := p.Duration.MeanAway()
	if p.Duration.Mean == Forever {
		away = 0
	}
	return float64(len(s.Units(f))) * float64(Year) / (p.MeanUp() + away)
}

// YearsHint ends a warning that has nothing to say over years.
const YearsHint = "--years says what it costs in years"
