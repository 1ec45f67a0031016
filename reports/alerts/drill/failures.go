package drill

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A failure is one kind, in a scenario of its own.
type failure struct {
	name  string
	spec  *scenario.Spec
	at    time.Duration
	lasts bool   // until somebody acts
	own   bool   // it is the user's
	meant string // the name of the written rules that are for it
	why   string // it was not simulated

	runs   []*scrape.Run
	lost   float64  // records a run
	broken []string // objectives
}

// horizon is for how long rules are watched after a failure: public ones wait for up to 15 minutes.
func (d *Drill) horizon() time.Duration {
	if d.plane == "batch" {
		return d.Within + time.Minute
	}
	return max(2*d.Within, 20*time.Minute)
}

// plan makes the failures. Each hits all clusters, or all groups, at once.
func (d *Drill) plan() {
	at := time.Minute
	if d.plane == "flow" {
		at = 10 * time.Minute // for autoscalers to find their level
	}
	peak := func(c *scenario.Curve) unit.Rate { return slices.Max(d.levels(c)) }
	trough := func(c *scenario.Curve) unit.Rate { return slices.Min(d.levels(c)) }
	add := func(f failure, load func(*scenario.Curve) unit.Rate, faults func(*scenario.Spec) []scenario.Fault) {
		f.at, f.spec = at, d.steady(at+d.horizon(), load)
		if f.spec.Faults = faults(f.spec); len(f.spec.Faults) == 0 { // the cluster cannot have it
			return
		}
		for i := range f.spec.Faults {
			f.spec.Faults[i].At, f.spec.Faults[i].Topic = at, -1
		}
		f.lasts = f.spec.Faults[0].Duration == scenario.Forever
		d.afford(&f)
		d.failures = append(d.failures, &f)
	}
	d.calm = &failure{spec: d.steady(at+d.horizon(), peak), at: at}
	d.planOwn()
	const forever = scenario.Forever
	add(failure{name: "a broker dies", meant: brokerDown}, peak, leaders(scenario.BrokerCrash, forever))
	add(failure{name: "a broker freezes", meant: brokerDown}, peak, leaders(scenario.BrokerPause, forever))
	add(failure{name: "two brokers die", meant: underMinISR}, peak, twoBrokers)
	add(failure{name: "a rack is lost", meant: underReplicated}, peak, racks)
	add(failure{name: "a leader is cut off from the other servers", meant: underReplicated}, peak, cutOff)
	add(failure{name: "most controllers die", meant: noController}, peak, controllers)
	add(failure{name: "a broker crashes and is back in 30 s"}, peak, leaders(scenario.BrokerCrash, 30*time.Second))
	add(failure{name: "a leader pauses for 15 s"}, peak, leaders(scenario.BrokerPause, 15*time.Second))
	add(failure{name: "a broker loses its disks and is back in 2 min"}, peak, leaders(scenario.DiskLoss, 2*time.Minute))
	add(failure{name: "a consumer crashes and is back in 1 min"}, peak, members(scenario.ConsumerCrash, 1, time.Minute, 0))
	add(failure{name: "a consumer hangs", meant: partitionBehind}, peak, members(scenario.SlowDownstream, 1, forever, 0.01))
	add(failure{name: "consumers manage 70 % of the load", meant: lagHigh}, peak, members(scenario.SlowDownstream, 0, forever, 0.7))
	add(failure{name: "all consumers die", meant: lagHigh}, peak, members(scenario.ConsumerCrash, 0, forever, 0))
	if slices.ContainsFunc(curves(d.base), func(c *scenario.Curve) bool { return trough(c) > 0 && peak(c) > 1.5*trough(c) }) {
		add(failure{name: "all consumers die at the lowest load", meant: lagHigh}, trough, members(scenario.ConsumerCrash, 0, forever, 0))
	}
	silence := &failure{name: "producers stop writing", meant: topicSilent, lasts: true, at: at, spec: d.steady(at+d.horizon(), peak)}
	for _, c := range curves(silence.spec) {
		*c = scenario.Curve{Shape: scenario.StepRate, Peak: c.Peak, Weekend: 1, Points: []scenario.RatePoint{{Rate: c.Peak}, {At: at}}}
	}
	silence.spec.Objectives = nil // which say nothing of what was never offered
	d.failures = append(d.failures, silence)
}

// mostOwn is how many failures are made of a scenario's own faults.
const mostOwn = 6

// planOwn makes one of each few of them that begin together, in the scenario as it is.
func (d *Drill) planOwn() {
	faults := slices.DeleteFunc(slices.Clone(d.own.Faults), func(f scenario.Fault) bool { return f.Process != nil || f.At >= d.own.Duration })
	slices.SortStableFunc(faults, func(a, b scenario.Fault) int { return cmp.Compare(a.At, b.At) })
	for len(faults) > 0 && len(d.failures) < mostOwn && d.own.Duration <= week*day {
		spec, n := *d.own, 1
		for n < len(faults) && faults[n].At < faults[0].At+d.Within {
			n++
		}
		spec.Faults, spec.Replications, spec.Duration = faults[:n:n], d.Runs, max(spec.Duration, faults[0].At+d.Within+time.Second)
		f := &failure{name: "the scenario's own (" + result.AboutSpec(&spec).Faults[0].InWords(), spec: &spec, at: faults[0].At, own: true}
		if n > 1 {
			f.name += fmt.Sprintf(", and %d more", n-1)
		}
		f.name += ")"
		f.lasts = slices.ContainsFunc(spec.Faults, func(x scenario.Fault) bool {
			return x.Kind.HitsServers() && x.Kind.Traits().Stops && x.Duration >= d.Within
		})
		d.failures, faults = append(d.failures, f), faults[n:]
	}
	if len(faults) > 0 {
		d.skipped = append(d.skipped, fmt.Sprintf("%s of the scenario's own: the first %d failures of a week at most are taken", result.Counted(len(faults), "fault"), mostOwn))
	}
}

// quick is how many events a run may have that is simulated batch by batch beside days: about a second.
const quick = 3e6

// afford makes a failure that no day knows short, and its load low if it has to. What it does to brokers does not depend on that.
func (d *Drill) afford(f *failure) {
	if what, _ := flow.Lacks(f.spec); what == "" || d.plane == "batch" {
		return
	}
	if lacking := f.spec.UnsupportedBy(scenario.BatchPlane); len(lacking) > 0 {
		f.why = "a day does not have this fault, and the scenario cannot be simulated batch by batch"
		return
	}
	f.at, f.spec.Duration = time.Minute, time.Minute+d.Within+time.Second
	for i := range f.spec.Faults {
		f.spec.Faults[i].At = f.at
	}
	if total := offered(f.spec, -1); batch.EstimateEvents(f.spec) > quick && total > 100 {
		for _, c := range curves(f.spec) {
			c.Peak *= unit.Rate(100 / total)
		}
		f.name += ", at 100 records/s"
	}
	if batch.EstimateEvents(f.spec) > quick {
		f.why = "a day does not have this fault, and the cluster is too large to be simulated batch by batch for minutes"
	}
}

// steady is the scenario with loads that stay at one level.
func (d *Drill) steady(duration time.Duration, level func(*scenario.Curve) unit.Rate) *scenario.Spec {
	spec := d.copied(duration)
	for _, c := range curves(spec) {
		*c = scenario.Curve{Shape: scenario.ConstantRate, Peak: level(c), Weekend: 1}
	}
	for i := range spec.Groups {
		if g := &spec.Groups[i]; g.Autoscaler != nil {
			const busy = 0.7
			g.Members = g.PerPod() * max(1, min(g.MostPods(), max(g.Pods(), g.PodsFor(int(math.Ceil(work(spec, g)/busy))))))
		}
	}
	spec.Replications = d.Runs
	return spec
}

// work is how many members a group's steady load keeps busy.
func work(spec *scenario.Spec, g *scenario.Group) (members float64) {
	for _, t := range g.Topics {
		members += offered(spec, t) * g.Processing.Time.Seconds() / float64(g.Processing.Threads)
	}
	return members
}

// offered is how many records a second come to a topic at a steady load; to all for −1.
func offered(spec *scenario.Spec, topic int) (rate float64) {
	for i := range spec.Producers {
		switch p := &spec.Producers[i]; {
		case topic < 0:
			rate += float64(p.Rate.Peak)
		case slices.Contains(p.Writes(), topic):
			rate += float64(p.Rate.Peak) / float64(len(p.Writes()))
		}
	}
	for i := range spec.Groups {
		for _, t := range spec.Groups[i].Topics {
			if to := spec.Groups[i].Forward; to != nil && *to == topic {
				rate += offered(spec, t)
			}
		}
	}
	return rate
}

// inEachCluster makes faults that hit the first partition of the topic with the most records in each cluster.
func inEachCluster(spec *scenario.Spec, faults func(c *scenario.Cluster, leader scenario.Target) []scenario.Fault) (all []scenario.Fault) {
	for c := range spec.Clusters {
		busiest := -1
		for t := range spec.Topics {
			if spec.Topics[t].Cluster == c && (busiest < 0 || offered(spec, t) > offered(spec, busiest)) {
				busiest = t
			}
		}
		if busiest >= 0 {
			all = append(all, faults(&spec.Clusters[c], scenario.Target{Kind: scenario.TargetLeaderOf, Cluster: c, Topic: busiest})...)
		}
	}
	return all
}

func leaders(kind scenario.FaultKind, lasts time.Duration) func(*scenario.Spec) []scenario.Fault {
	return func(spec *scenario.Spec) []scenario.Fault {
		return inEachCluster(spec, func(_ *scenario.Cluster, leader scenario.Target) []scenario.Fault {
			return []scenario.Fault{{Kind: kind, Target: leader, Duration: lasts}}
		})
	}
}

// twoBrokers takes a follower first: a day knows the next leader at once, who is no follower any more.
func twoBrokers(spec *scenario.Spec) []scenario.Fault {
	return inEachCluster(spec, func(c *scenario.Cluster, leader scenario.Target) []scenario.Fault {
		if len(c.Brokers) < 3 || spec.Topics[leader.Topic].ReplicationFactor < 2 {
			return nil
		}
		follower := leader
		follower.Kind = scenario.TargetFollowerOf
		return []scenario.Fault{{Kind: scenario.BrokerCrash, Target: follower, Duration: scenario.Forever}, {Kind: scenario.BrokerCrash, Target: leader, Duration: scenario.Forever}}
	})
}

func racks(spec *scenario.Spec) []scenario.Fault {
	return inEachCluster(spec, func(c *scenario.Cluster, leader scenario.Target) []scenario.Fault {
		if all := c.Racks(); len(all) < 2 || c.Brokers[0].Rack == "" {
			return nil
		}
		return []scenario.Fault{{Kind: scenario.RackLoss, Target: scenario.Target{Kind: scenario.TargetRack, Cluster: leader.Cluster, Rack: c.Brokers[0].Rack}, Duration: scenario.Forever}}
	})
}

// cutOff has the leader on both sides: nobody is cut off from himself.
func cutOff(spec *scenario.Spec) []scenario.Fault {
	return inEachCluster(spec, func(c *scenario.Cluster, leader scenario.Target) []scenario.Fault {
		if len(c.Brokers) < 2 {
			return nil
		}
		var others []scenario.Target
		for i := range c.Brokers {
			others = append(others, scenario.Target{Kind: scenario.TargetBroker, Cluster: leader.Cluster, Node: i + 1})
		}
		for i := range c.Controllers {
			others = append(others, scenario.Target{Kind: scenario.TargetController, Cluster: leader.Cluster, Node: 101 + i})
		}
		return []scenario.Fault{{Kind: scenario.NetworkPartition, Between: [2][]scenario.Target{{leader}, others}, Duration: scenario.Forever}}
	})
}

// controllers leaves no majority of dedicated ones. Where brokers are controllers too, two of them that die do that.
func controllers(spec *scenario.Spec) []scenario.Fault {
	return inEachCluster(spec, func(c *scenario.Cluster, leader scenario.Target) (all []scenario.Fault) {
		for i := range (c.Controllers + 1) / 2 {
			target := scenario.Target{Kind: scenario.TargetController, Cluster: leader.Cluster, Node: 101 + i}
			all = append(all, scenario.Fault{Kind: scenario.ControllerCrash, Target: target, Duration: scenario.Forever})
		}
		return all
	})
}

// members hits a member of each group, or all for 0. One that is slow manages a share of its load.
func members(kind scenario.FaultKind, member int, lasts time.Duration, manages float64) func(*scenario.Spec) []scenario.Fault {
	return func(spec *scenario.Spec) (all []scenario.Fault) {
		for i := range spec.Groups {
			g := &spec.Groups[i]
			f := scenario.Fault{Kind: kind, Target: scenario.Target{Kind: scenario.TargetMember, Cluster: g.Cluster, Group: i, Node: member}, Duration: lasts}
			partitions := 0
			for _, t := range g.Topics {
				partitions += spec.Topics[t].Partitions
			}
			if busy := work(spec, g) / float64(min(g.Members, partitions)); manages > 0 && busy > 0 {
				f.Factor = max(1, 1/(manages*busy))
			}
			if g.Members > 0 && (manages == 0 || f.Factor > 0) {
				all = append(all, f)
			}
		}
		return all
	}
}
