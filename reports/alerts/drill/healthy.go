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
	day         = 24 * time.Hour
	daysPerWeek = 7
	// batchModelDayLength is how much of a day the batch model simulates: all of the day's events,
	// without the idle hours between them.
	batchModelDayLength = 12 * time.Minute
)

// These constants define a healthy day: the events that a team would consider normal.
// docs/alerts.md lists them.
const (
	loadStep         = 5 * time.Minute
	loadNoise        = 0.05 // standard deviation of the load, as a fraction of the load
	noiseCorrelation = 0.7  // correlation of the load noise between consecutive steps
	brokerDowntime   = 30 * time.Second
	brokerRestartGap = time.Minute // wait between the restarts of two brokers
	memberDowntime   = 15 * time.Second
	memberRestartGap = 10 * time.Second
	brokerGCPause    = 2 * time.Second
	memberGCPause    = 5 * time.Second
	// Groups with more than largeGroupPods pods are deployed in deployWaves batches, because
	// maxUnavailable of a Kubernetes Deployment defaults to 25 %.
	deployWaves, largeGroupPods = 4, 16
)

// gcPauseWindows returns the starts, as fractions of a day, of the windows in which one member of
// each group has a GC pause. Each window is a tenth of a day long.
func gcPauseWindows() []float64 { return []float64{0.02, 0.15, 0.78, 0.89} }

// defaultHealthyDays returns a month, or fewer days for a large cluster, so that simulating them
// takes about as long as a month with 150 partitions.
func (d *Drill) defaultHealthyDays() int {
	if d.modelName == "batch" {
		return 3
	}
	partitions := 0
	for t := range d.base.Topics {
		partitions += d.base.Topics[t].Partitions
	}
	return min(max(quality.DaysPerMonth*150/partitions, 3), quality.DaysPerMonth)
}

// cloneBaseSpec returns a copy of the scenario without faults, whose producers, requests and groups
// the caller may modify.
func (d *Drill) cloneBaseSpec(duration time.Duration) *scenario.Spec {
	spec := *d.base
	spec.Duration, spec.Drain, spec.Warmup, spec.Replications = duration, time.Minute, min(spec.Warmup, 30*time.Second), 1
	spec.Producers, spec.Requests, spec.Groups = slices.Clone(spec.Producers), slices.Clone(spec.Requests), slices.Clone(spec.Groups)
	return &spec
}

func loadCurves(spec *scenario.Spec) (all []*scenario.RateCurve) {
	for i := range spec.Producers {
		all = append(all, &spec.Producers[i].Rate)
	}
	for i := range spec.Requests {
		all = append(all, &spec.Requests[i].Rate)
	}
	return all
}

// dailyRates returns a load curve's rate at each loadStep of a day. A scenario shorter than six
// hours does not describe a normal day, so its initial rate is used throughout; later changes are
// assumed to be its incident.
func (d *Drill) dailyRates(c *scenario.RateCurve) []unit.Rate {
	adjusted := *c
	adjusted.Bursts = nil
	if d.base.Duration >= 6*time.Hour {
		adjusted.Bursts = c.Bursts
	}
	curve := workload.NewCurve(adjusted, day+time.Second)
	levels := make([]unit.Rate, day/loadStep+1)
	for i := range levels {
		levels[i] = curve.Rate(sim.Time(time.Duration(i) * loadStep))
	}
	if d.modelName == "flow" && (d.base.Duration >= 6*time.Hour || c.Shape == scenario.DiurnalRate && c.Period >= time.Hour) {
		return levels
	}
	level := curve.Rate(0)
	if level == 0 {
		level = curve.MaxRate(0, sim.Time(min(d.base.Duration, day)))
	}
	return slices.Repeat([]unit.Rate{level}, len(levels))
}

// healthyDaySpec returns the scenario for a day without any event worth paging for. All days use
// the scenario's seed, so that they share cached batch model results.
func (d *Drill) healthyDaySpec(number int) *scenario.Spec {
	spec := d.cloneBaseSpec(day)
	if d.modelName == "batch" {
		spec.Duration = batchModelDayLength
	}
	random := rng.New(spec.Seed, fmt.Sprint("healthy day/", number), "events")
	for _, c := range loadCurves(spec) {
		noisy, off := scenario.RateCurve{Shape: scenario.TraceRate, Weekend: 1}, random.Norm()
		for i, level := range d.dailyRates(c) {
			off = noiseCorrelation*off + math.Sqrt(1-noiseCorrelation*noiseCorrelation)*random.Norm()
			rate := level * unit.Rate(max(0, 1+loadNoise*off))
			noisy.Points, noisy.Peak = append(noisy.Points, scenario.RatePoint{At: time.Duration(i) * loadStep, Rate: rate}), max(noisy.Peak, level)
		}
		*c = noisy
	}
	// between draws a time between two fractions of the day. Separate ranges keep restarts apart
	// from pauses.
	between := func(from, to float64) time.Duration {
		return time.Duration((from + (to-from)*random.Float64()) * float64(spec.Duration)).Truncate(time.Second)
	}
	for c := range spec.Clusters {
		broker := scenario.Target{Kind: scenario.TargetBroker, Cluster: c, Node: 1 + random.IntN(len(spec.Clusters[c].Brokers))}
		spec.Faults = append(spec.Faults, scenario.Fault{At: between(0.02, 0.2), Kind: scenario.BrokerPause, Target: broker, Duration: brokerGCPause, Topic: -1})
		if number%daysPerWeek == 0 {
			spec.Faults = append(spec.Faults, d.rollingRestart(scenario.Target{Kind: scenario.TargetEach, Cluster: c}, between(0.3, 0.6)))
		}
	}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		member := scenario.Target{Kind: scenario.TargetMember, Cluster: g.Cluster, Group: i}
		spec.Faults = append(spec.Faults, d.deployFaults(member, between(0.3, 0.7))...)
		for _, from := range gcPauseWindows()[:min(g.Members, 1)*len(gcPauseWindows())] {
			member.Node = 1 + random.IntN(g.Members)
			spec.Faults = append(spec.Faults, scenario.Fault{At: between(from, from+0.1), Kind: scenario.ConsumerPause, Target: member, Duration: memberGCPause, Topic: -1})
		}
	}
	return spec
}

// rollingRestart returns a rolling restart of brokers or of a group's members. It uses the timing
// of the scenario's own rolling restart, if there is one.
func (d *Drill) rollingRestart(target scenario.Target, at time.Duration) scenario.Fault {
	f := scenario.Fault{At: at, Kind: scenario.RollingRestart, Target: target, Duration: brokerDowntime, Pause: brokerRestartGap, Topic: -1}
	isGroup := target.Kind == scenario.TargetMember
	if isGroup {
		f.Duration, f.Pause = memberDowntime, memberRestartGap
	}
	for _, userFault := range d.original.Faults {
		if userFault.Kind == f.Kind && userFault.Process == nil && (userFault.Target.Kind == scenario.TargetMember) == isGroup && userFault.Target.Group == target.Group {
			f.Duration, f.Pause = userFault.Duration, userFault.Pause
		}
	}
	return f
}

// deployFaults returns the faults that restart all members of a group, as a deployment does.
func (d *Drill) deployFaults(group scenario.Target, at time.Duration) (all []scenario.Fault) {
	g, f := &d.base.Groups[group.Group], d.rollingRestart(group, at)
	if g.InitialPods() <= largeGroupPods || g.Autoscaler != nil {
		return []scenario.Fault{f}
	}
	for m := range g.Members {
		group.Node = m + 1
		wave := time.Duration(g.PodOf(m)*deployWaves/g.InitialPods()) * (f.Duration + g.Startup + f.Pause)
		all = append(all, scenario.Fault{At: at + wave, Kind: scenario.ConsumerStop, Target: group, Duration: f.Duration, Topic: -1})
	}
	return all
}

func (d *Drill) describeHealthyDay() string {
	seconds := func(t time.Duration) string { return result.FormatQuantity(t.Seconds(), "s") }
	text := fmt.Sprintf("the load with %s of noise, a deploy of each group, garbage collection that stops a broker for %s and a member of each group %d times for %s; "+
		"once a week a rolling restart that takes each broker away for %s",
		result.FormatPercent(loadNoise), seconds(brokerGCPause), len(gcPauseWindows()), seconds(memberGCPause), seconds(d.rollingRestart(scenario.Target{}, 0).Duration))
	if d.modelName == "batch" {
		text += "; all in " + seconds(batchModelDayLength) + ", as the scenario cannot run as a day"
	}
	return text
}
