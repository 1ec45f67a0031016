package parse

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// warnOfAutoscaler warns of what scales a group otherwise than its author is likely to think.
func (s *resolver) warnOfAutoscaler(g *scenario.Group, f *fileAutoscaler) {
	for _, n := range f.notes {
		s.warn(n.at, "%s", n.text)
	}
	if g.Autoscaler == nil || !f.kind.known {
		return
	}
	if topic := f.topic; topic != "" && slices.ContainsFunc(g.Topics, func(t int) bool { return s.spec.Topics[t].Name != topic }) {
		tell := s.warn
		if len(g.Topics) > 1 { // else it may have another name here
			tell = s.doubt
		}
		tell(f.from.node.at, "the file counts the lag of topic %s alone; here that of all topics counts that the group reads", topic)
	}
	if name := "scale_to_zero_on_invalid_offset"; g.Members == 0 && g.Autoscaler.Flags[name] {
		s.warn(f.at(name), "%s: the group begins without members and without a committed offset, which counts as no lag, so that it never starts; write members: 1 in the group, or leave this out", name)
	}
	s.warnOfPartitions(g, f)
	s.warnOfRest(g, f)
	s.warnOfSaturation(g, f)
	s.warnOfTotals(g.Autoscaler, f)
}

// warnOfTotals warns of members that are multiplied by a lag that they do not share: it stays as it
// is when some are added, and goes when they have caught up.
func (s *resolver) warnOfTotals(a *autoscale.Config, f *fileAutoscaler) {
	whose := map[string]string{
		"lag": "the lag of the whole group", "total_lag": "the lag of the whole group", "max_lag": "the lag of the worst partition",
		"average_lag": "the lag of a partition", "lag_time": "the age of the oldest record",
	}[a.Metric]
	multiplied := a.Kind == "target_tracking" && a.Metric != "lag" || a.Kind == "hpa" && (a.Words["metric_type"] == "value" || !a.DividesUnasked() && a.Words["metric_type"] == "")
	if whose == "" || !multiplied {
		return
	}
	s.warn(f.at("target"), "this cannot settle: %s is no smaller for more members, so that some are added again and again while it is above its target, and removed when it has gone; follow what one member has, such as its lag, its records_per_second or its cpu", whose)
}

// warnOfPartitions warns of members that no partition is left for, and of partitions that
// never get a member of their own.
func (s *resolver) warnOfPartitions(g *scenario.Group, f *fileAutoscaler) {
	a := g.Autoscaler
	all, largest := s.partitionsOf(g)
	usable, most := all, a.Max
	if g.Config.Assignor == scenario.RangeAssignor {
		usable = largest // each topic begins with the first member
	}
	if boundByPartitions(a) {
		most = min(most, all)
	}
	if useful := g.PodsFor(usable); most > useful {
		s.warn(f.at("max"), "%s are more than the %s that the group can spread over them, so that %d of them would have nothing to do; write max: %d",
			g.Size(most), quantity.FormatCount(usable, "partition"), most-useful, useful)
	}
	if !boundByPartitions(a) || a.Behavior == nil {
		return
	}
	// KEDA reports no more lag than thresholds for all partitions, so that the ratio that the
	// HPA sees is all/n.
	tolerance := a.Behavior.Up.Tolerance
	if short := int(math.Ceil(float64(all) / (1 + tolerance))); short < min(g.PodsFor(all), a.Max) {
		s.warn(f.at("behavior"), "however much waits, the group may stop growing at %s for %s: with a behavior block a tolerance of %s %% is too coarse for the last ones; write tolerance: %.2g in its scaleUp, or leave the block out",
			g.Size(short), quantity.FormatCount(all, "partition"), quantity.FormatNumber(tolerance*100), math.Floor(100/float64(all))/100)
	}
}

// boundByPartitions reports whether an autoscaler asks for no more members than there are partitions,
// as KEDA does where it reads the lag itself.
func boundByPartitions(a *autoscale.Config) bool {
	return a.Kind == "keda" && a.Metric == "lag" && !a.Flags["allow_idle_consumers"]
}

// partitionsOf is how many partitions a group reads, and how many of them the largest topic has.
func (s *resolver) partitionsOf(g *scenario.Group) (all, largest int) {
	for _, t := range g.Topics {
		all, largest = all+s.spec.Topics[t].Partitions, max(largest, s.spec.Topics[t].Partitions)
	}
	return all, largest
}

// warnOfRest warns of a threshold that the lag of a group at rest reaches: what it has not
// committed yet is on average that of half a commit interval.
func (s *resolver) warnOfRest(g *scenario.Group, f *fileAutoscaler) {
	a := g.Autoscaler
	name, threshold := a.Wanted()
	every := g.Config.AutoCommitInterval
	if g.State != nil {
		every = g.State.Checkpoint
	}
	if a.Metric != "lag" && (a.Metric != "total_lag" || a.Kind == "target_tracking") || threshold == 0 || g.Commit != scenario.CommitAfterProcessing || g.Processing.Takes() == 0 {
		return
	}
	able := float64(g.Processing.Threads*g.PerPod()) / g.Processing.Takes().Seconds()
	rate := s.lowestRate(g)
	waits := rate * every.Seconds() / 2
	most := float64(a.Max)
	if all, _ := s.partitionsOf(g); boundByPartitions(a) {
		most = min(most, float64(all))
	}
	if waits/threshold < most || rate/able > most/2 {
		return
	}
	const load = 0.7 // of a member, at which it is to be
	s.warn(f.at(name), "%s: a group that keeps up is at its most members all the same: it commits every %s, so that %s records seem to wait when none does; for a member that processes %s/s write %s or more",
		name, quantity.FormatDuration(every), quantity.FormatInt(int64(waits)), quantity.FormatInt(int64(able)), quantity.FormatInt(int64(math.Ceil(load*able*every.Seconds()/2))))
}

// minProducerRate is how many records a second a group gets when it gets the fewest.
func (s *resolver) lowestRate(g *scenario.Group) float64 {
	sum := 0.0
	for i := range s.spec.Producers {
		p := &s.spec.Producers[i]
		for _, t := range p.Writes() {
			if slices.Contains(g.Topics, t) {
				sum += minProducerRate(p) / float64(len(p.Writes()))
			}
		}
	}
	return sum
}

// minProducerRate is what a producer offers at least. Of one that waits for its answers nobody knows it.
func minProducerRate(p *scenario.Producer) float64 {
	if p.Arrivals == scenario.AfterAck {
		return 0
	}
	return minCurveRate(&p.Rate)
}

func minCurveRate(c *scenario.Curve) float64 {
	switch c.Shape {
	case scenario.DiurnalRate:
		return float64(c.Trough) * min(1, c.Weekend)
	case scenario.StepRate, scenario.TraceRate:
		least := math.Inf(1)
		for _, p := range c.Points {
			least = min(least, float64(p.Rate))
		}
		return least
	case scenario.ConstantRate:
	}
	return float64(c.Peak)
}

// warnOfSaturation warns of a target that a member cannot go far beyond: what it shows says
// then that it has enough to do, and not how much more there is.
func (s *resolver) warnOfSaturation(g *scenario.Group, f *fileAutoscaler) {
	a := g.Autoscaler
	able, unit := 1.0, "%"
	if shows, known := a.Parameters["busy_shows"]; known {
		able = shows
	}
	if a.Metric == "records_per_second" && g.Processing.Takes() > 0 {
		able, unit = float64(g.Processing.Threads*g.PerPod())*float64(time.Second)/float64(g.Processing.Takes()), "/s"
	} else if a.Metric != "cpu" {
		return
	}
	name, target, reach := "target", a.Target, a.Target
	switch a.Kind {
	case "threshold":
		name, target = "scale_up_above", a.Parameters["scale_up_above"]
		reach = target
	case "hpa":
		reach = target * (1 + a.Parameters["tolerance"])
		if a.Behavior != nil {
			reach = target * (1 + a.Behavior.Up.Tolerance)
		}
	}
	spelled := func(v float64) string {
		if unit == "%" {
			return quantity.FormatInt(int64(v*100)) + " %"
		}
		return quantity.FormatInt(int64(v)) + unit
	}
	const (
		slow  = 1.2 // a step of less than a fifth
		right = 0.7 // of what a member can do
	)
	switch {
	case target == 0:
	case able <= reach:
		s.warn(f.at(name), "%s: no member is ever added: one that has all it can do shows %s at most; write %s, or follow lag", name, spelled(able), spelled(right*able))
	case a.Kind != "threshold" && able/target < slow:
		s.warn(f.at(name), "%s: a member that has all it can do shows %s at most, however much waits: each change adds %.0f %% of the members at most, and a sudden load is met late; write %s or less, or follow lag",
			name, spelled(able), (able/target-1)*100, spelled(right*able))
	}
}
