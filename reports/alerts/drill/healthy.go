package drill

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/reports/alerts/quality"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

const (
	day  = 24 * time.Hour
	week = 7 // days
	// shortDay is all that is simulated of a day batch by batch: what happens in it, without the hours between.
	shortDay = 12 * time.Minute
)

// What happens on healthy days. These are judgements of what a team takes for normal, and docs/alerts.md lists them.
const (
	loadStep    = 5 * time.Minute
	noise       = 0.05 // standard deviation of the load, as a share of it
	memory      = 0.7  // correlation of the noise from one step to the next
	brokerAway  = 30 * time.Second
	brokerPause = time.Minute // between two brokers
	memberAway  = 15 * time.Second
	memberPause = 10 * time.Second
	brokerGC    = 2 * time.Second
	memberGC    = 5 * time.Second
	// waves is in how many parts a large group is deployed: maxUnavailable of a Kubernetes Deployment is 25 % by default.
	waves, largeGroup = 4, 16
)

// collections are the parts of a day in which a member of each group pauses, each a tenth of it from these on.
func collections() []float64 { return []float64{0.02, 0.15, 0.78, 0.89} }

// affordableDays is a month, or as many days as take about as long as a month of 150 partitions.
func (d *Drill) affordableDays() int {
	if d.plane == "batch" {
		return 3
	}
	partitions := 0
	for t := range d.base.Topics {
		partitions += d.base.Topics[t].Partitions
	}
	return min(max(quality.Month*150/partitions, 3), quality.Month)
}

// copied is the scenario without faults, for somebody to change.
func (d *Drill) copied(duration time.Duration) *scenario.Spec {
	spec := *d.base
	spec.Duration, spec.Drain, spec.Warmup, spec.Replications = duration, time.Minute, min(spec.Warmup, 30*time.Second), 1
	spec.Producers, spec.Requests, spec.Groups = slices.Clone(spec.Producers), slices.Clone(spec.Requests), slices.Clone(spec.Groups)
	return &spec
}

func curves(spec *scenario.Spec) (all []*scenario.Curve) {
	for i := range spec.Producers {
		all = append(all, &spec.Producers[i].Rate)
	}
	for i := range spec.Requests {
		all = append(all, &spec.Requests[i].Rate)
	}
	return all
}

// levels are the rates of a load in the steps of a day. A scenario of less than some hours tells of no day: its load is
// taken as it begins, as what follows is its incident.
func (d *Drill) levels(c *scenario.Curve) []unit.Rate {
	own := *c
	own.Bursts = nil
	if d.base.Duration >= 6*time.Hour {
		own.Bursts = c.Bursts
	}
	curve := workload.NewCurve(own, day+time.Second)
	levels := make([]unit.Rate, day/loadStep+1)
	for i := range levels {
		levels[i] = curve.Rate(sim.Time(time.Duration(i) * loadStep))
	}
	if d.plane == "flow" && (d.base.Duration >= 6*time.Hour || c.Shape == scenario.DiurnalRate && c.Period >= time.Hour) {
		return levels
	}
	level := curve.Rate(0)
	if level == 0 {
		level = curve.MaxRate(0, sim.Time(min(d.base.Duration, day)))
	}
	return slices.Repeat([]unit.Rate{level}, len(levels))
}

// healthy is a day on which nothing happens that anybody wants to be woken for. All have the scenario's seed, so that they
// share what the truth model has simulated for them.
func (d *Drill) healthy(number int) *scenario.Spec {
	spec := d.copied(day)
	if d.plane == "batch" {
		spec.Duration = shortDay
	}
	draws := rng.New(spec.Seed, fmt.Sprint("healthy day/", number), "events")
	for _, c := range curves(spec) {
		noisy, off := scenario.Curve{Shape: scenario.TraceRate, Weekend: 1}, draws.Norm()
		for i, level := range d.levels(c) {
			off = memory*off + math.Sqrt(1-memory*memory)*draws.Norm()
			rate := level * unit.Rate(max(0, 1+noise*off))
			noisy.Points, noisy.Peak = append(noisy.Points, scenario.RatePoint{At: time.Duration(i) * loadStep, Rate: rate}), max(noisy.Peak, level)
		}
		*c = noisy
	}
	// between draws a time in a part of the day, which keeps restarts apart from pauses.
	between := func(from, to float64) time.Duration {
		return time.Duration((from + (to-from)*draws.Float64()) * float64(spec.Duration)).Truncate(time.Second)
	}
	for c := range spec.Clusters {
		broker := scenario.Target{Kind: scenario.TargetBroker, Cluster: c, Node: 1 + draws.IntN(len(spec.Clusters[c].Brokers))}
		spec.Faults = append(spec.Faults, scenario.Fault{At: between(0.02, 0.2), Kind: scenario.BrokerPause, Target: broker, Duration: brokerGC, Topic: -1})
		if number%week == 0 {
			spec.Faults = append(spec.Faults, d.restart(scenario.Target{Kind: scenario.TargetEach, Cluster: c}, between(0.3, 0.6)))
		}
	}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		member := scenario.Target{Kind: scenario.TargetMember, Cluster: g.Cluster, Group: i}
		spec.Faults = append(spec.Faults, d.deploy(member, between(0.3, 0.7))...)
		for _, from := range collections()[:min(g.Members, 1)*len(collections())] {
			member.Node = 1 + draws.IntN(g.Members)
			spec.Faults = append(spec.Faults, scenario.Fault{At: between(from, from+0.1), Kind: scenario.ConsumerPause, Target: member, Duration: memberGC, Topic: -1})
		}
	}
	return spec
}

// restart is a rolling one of brokers or of a group's members, at the pace of the scenario's own if it has one.
func (d *Drill) restart(of scenario.Target, at time.Duration) scenario.Fault {
	f := scenario.Fault{At: at, Kind: scenario.RollingRestart, Target: of, Duration: brokerAway, Pause: brokerPause, Topic: -1}
	members := of.Kind == scenario.TargetMember
	if members {
		f.Duration, f.Pause = memberAway, memberPause
	}
	for _, own := range d.own.Faults {
		if own.Kind == f.Kind && own.Process == nil && (own.Target.Kind == scenario.TargetMember) == members && own.Target.Group == of.Group {
			f.Duration, f.Pause = own.Duration, own.Pause
		}
	}
	return f
}

// deploy restarts the members of a group.
func (d *Drill) deploy(group scenario.Target, at time.Duration) (all []scenario.Fault) {
	g, f := &d.base.Groups[group.Group], d.restart(group, at)
	if g.Pods() <= largeGroup || g.Autoscaler != nil {
		return []scenario.Fault{f}
	}
	for m := range g.Members {
		group.Node = m + 1
		wave := time.Duration(g.PodOf(m)*waves/g.Pods()) * (f.Duration + g.Startup + f.Pause)
		all = append(all, scenario.Fault{At: at + wave, Kind: scenario.ConsumerStop, Target: group, Duration: f.Duration, Topic: -1})
	}
	return all
}

func (d *Drill) healthyInWords() string {
	seconds := func(t time.Duration) string { return result.Quantity(t.Seconds(), "s") }
	words := fmt.Sprintf("the load with %s of noise, a deploy of each group, garbage collection that stops a broker for %s and a member of each group %d times for %s; "+
		"once a week a rolling restart that takes each broker away for %s",
		result.Percent(noise), seconds(brokerGC), len(collections()), seconds(memberGC), seconds(d.restart(scenario.Target{}, 0).Duration))
	if d.plane == "batch" {
		words += "; all in " + seconds(shortDay) + ", as the scenario cannot run as a day"
	}
	return words
}
