package explain

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A lagPeak is the worst lag of a group in a run of the flow model.
type lagPeak struct {
	*evidence
	*demand
	since, at time.Duration // when the group fell behind, and when its lag peaked
	lag       time.Duration
	// The number of consumers before the group fell behind, and the most that it had until the peak.
	before, most int
}

// flowLag explains the lag of the group that lagged most.
func (e *evidence) flowLag() *Telling {
	g := e.worstGroup(Lag)
	if g == nil {
		return e.unknown(Lag, "the result does not show which group lagged")
	}
	line, found := e.set.SeriesNamed(Lag + "{group=" + g.Name + "}")
	if !found || line.Worst() < 0 {
		return e.unknown(Lag, "the result has no time series of the lag")
	}
	peak := line.Worst()
	first := peak
	for first > 0 && line.Max[first-1] > max(WorthTelling.Seconds(), line.Max[peak]/50) {
		first--
	}
	lag := e.duration(Lag + "{group=" + g.Name + "}")
	if line.Max[peak] < lag.Seconds()/2 { // old records were processed between two points, so it may have been at any time
		first, peak = 0, len(line.Max)-1
	}
	p := &lagPeak{
		evidence: e, demand: e.demandOf(g), since: e.set.Grid.At(first), at: e.set.Grid.At(peak),
		lag: lag, before: g.Members, most: g.Members,
	}
	if members, found := e.set.SeriesNamed("consumers.members{group=" + g.Name + "}"); found {
		p.before = int(math.Round(members.Mean[max(0, first-1)]))
		p.most = p.before
		for _, n := range members.Mean[first : peak+1] {
			if n > float64(p.most) { // false for NaN
				p.most = int(math.Round(n))
			}
		}
	}
	p.earliest = p.since - 2*e.set.Grid.Step
	if g.Autoscaler == nil {
		p.most = g.Members
	}
	told := p.cause()
	told.Title, told.Group = fmt.Sprintf("Group %s lagged by up to %s.", g.Name, roughly(p.lag)), g.Name
	return told
}

// demandOf adds a feed from the result for each topic whose rate the scenario does not state, such as one that
// services publish to. It assumes that the topic has a constant share of all traffic.
func (e *evidence) demandOf(g *scenario.Group) *demand {
	d := demandOf(e.spec, g)
	for _, topic := range g.Topics {
		part := e.value(e.ofTopic("records.generated", &e.spec.Topics[topic])) / e.value("records.generated")
		if part > 0 && !slices.ContainsFunc(d.feeds, func(f guarantee.Feed) bool { return f.Topic == topic }) {
			d.feeds = append(d.feeds, guarantee.Feed{Topic: topic, Records: func(from, to time.Duration) float64 {
				return part * generatedAt(e.set, to) * (to - from).Seconds()
			}})
		}
	}
	return d
}

// cause tries each cause of lag that the flow model has, and returns the first that the run's figures support.
// Capacity comes before faults, because a fault during an overload is not its cause.
func (p *lagPeak) cause() *Telling {
	set, spec, g := p.set, p.evidence.spec, p.group
	met := g.Forward != nil && slices.ContainsFunc(set.Warnings, func(w string) bool { return strings.HasPrefix(w, spec.Refused(g)) })
	for _, try := range []func() *Telling{
		func() *Telling { return p.because("never written", neverWritten(spec, g, met)) },
		func() *Telling { return p.because(classQuota, throttledOfDay(set, spec, g, p.lag/2)) },
		p.overloaded,
		p.brokersDown,
		func() *Telling { return p.because("fault", p.fault()) },
		func() *Telling { return p.because("state", delayedByState(set, spec, g, p.run, p.at, p.lag.Seconds())) },
		func() *Telling { return p.because(classFetchWait, whyFetchWait(spec, g, p.before, p.lag)) },
		p.openTransactions,
		p.scaling,
		p.rebalance,
		p.nearCapacity,
		p.recovery,
	} {
		if told := try(); told != nil {
			return told
		}
	}
	return p.unknown(Lag, fmt.Sprintf("%s had enough capacity, and no fault, quota or rescaling coincides with its lag", g.Name))
}

// because is an explanation of a class, or nil if why is empty.
func (p *lagPeak) because(class, why string) *Telling {
	if why == "" {
		return nil
	}
	t := &teller{told: Telling{Class: class, Why: why}}
	t.ruleLag()
	return &t.told
}

// overloaded explains a lag that the group would have had even if it had been at its largest size all the time.
func (p *lagPeak) overloaded() *Telling {
	g := p.group
	class, why := p.bottleneck(p.most, p.at, p.lag)
	switch {
	case class == "":
		return nil
	case class == classScaledLate && waitedForNodes(p.set, g), class == classUneven && g.Autoscaler != nil, class == classScaledLate && shortOfPartitions(p.set, g.Name, p.at):
		if told := p.scaling(); told != nil {
			if class == classUneven {
				told.Why += "; " + why
			}
			return told
		}
	}
	told := p.because(class, why)
	told.Cures = capacityCures(sceneOf(p.evidence.spec, g), class)
	return told
}

// capacityCures are the changes that remove a class of bottleneck.
func capacityCures(s *scene, class string) []Cure {
	if class == classAtMaximum {
		return slices.DeleteFunc(widerAutoscaler(s), func(c Cure) bool { return !strings.Contains(c.Set[0].Path, ".autoscaler.max") })
	}
	if class != classFewPartitions && class != classHot {
		return append(moreMembers(s), widerAutoscaler(s)...)
	}
	return []Cure{{
		Setting: "more partitions with a member for each, or processing that takes less time",
		Price:   "partitions cannot be taken back, and records of a key may go to another one",
	}}
}

// brokersDown explains a lag by a full disk, or by ISRs below the minimum, in a topic that the group reads.
func (p *lagPeak) brokersDown() *Telling {
	if at, full := p.diskFullAt(); full && at <= p.at && (p.fault() == "" || at >= p.since-2*p.set.Grid.Step) && p.duration(Stall) >= WorthTelling {
		told := new(Telling)
		told.blameFullDisk(p.evidence.spec, p.group.Cluster, at)
		return told
	}
	for _, t := range p.group.Topics {
		if topic := &p.evidence.spec.Topics[t]; 2*p.timeBelowMinISR(topic) >= p.lag && p.wasBelowMinISR() {
			return p.blameMinISR(Lag, topic, readsBlocked)
		}
	}
	return nil
}

// resumeTime is how long clients may need to resume after an outage: the default of request.timeout.ms.
const resumeTime = 30 * time.Second

// wasBelowMinISR reports whether an ISR may have been below the minimum when the group fell behind. An episode
// shorter than a step of the time series can fall between two samples.
func (p *lagPeak) wasBelowMinISR() bool {
	line, found := p.set.SeriesNamed("under_min_isr")
	if !found || line.Worst() < 0 || line.Max[line.Worst()] == 0 {
		return true
	}
	for k, partitions := range line.Max {
		if at := p.set.Grid.At(k); partitions > 0 && at >= p.since-2*p.set.Grid.Step-resumeTime && at <= p.at {
			return true
		}
	}
	return false
}

// fault names the first fault that can have affected the group since shortly before it fell behind, or "".
func (p *lagPeak) fault() string {
	spec, g := p.evidence.spec, p.group
	from := p.since - 2*p.set.Grid.Step
	for i := range spec.Faults {
		f := &spec.Faults[i]
		if f.Process != nil || f.At > p.at {
			continue
		}
		lasts := f.Duration == scenario.Forever || f.At+f.Duration > from
		var affects bool
		switch {
		case f.Kind.Traits().Hits == scenario.Services:
			affects = waitsFor(spec.CallsBehind(g.Processing.Calls...), f, from, p.at)
		case hitsBrokers(f):
			affects = p.isHitBy(f, from, lasts)
		case f.Kind == scenario.Evacuation:
			affects = f.At >= from || lasts && f.To == g.Cluster
		default:
			affects = (p.hitsGroup(f, g) || p.hitsUpstream(f)) && (f.At >= from || lasts && f.Kind == scenario.SlowDownstream)
		}
		if affects {
			return fmt.Sprintf("%s fell behind when %s", g.Name, faultAt(spec, f))
		}
	}
	return ""
}

// hitsUpstream reports whether a fault hits a group that forwards records to this one, which then get there late.
func (p *lagPeak) hitsUpstream(f *scenario.Fault) bool {
	return slices.ContainsFunc(p.evidence.spec.Groups, func(g scenario.Group) bool {
		return g.Forward != nil && slices.Contains(p.group.Topics, *g.Forward) && p.hitsGroup(f, &g)
	})
}

// isHitBy reports whether a fault of brokers can account for the lag. Records that waited in their producers during
// an outage are old when it ends, so the lag may begin only then.
func (p *lagPeak) isHitBy(f *scenario.Fault, from time.Duration, lasts bool) bool {
	spec, g := p.evidence.spec, p.group
	if g.Forward != nil && f.Target.Cluster == spec.Topics[*g.Forward].Cluster && (lasts || f.At >= from) {
		return true
	}
	stall := p.duration(Stall)
	return f.At >= from || f.At+stall >= from-resumeTime && 2*stall >= p.lag || f.Kind == scenario.RollingRestart && p.lag < p.set.Grid.Step+2*stall
}

// openTransactions explains the lag of a read_committed group by the commit interval of a producer.
func (p *lagPeak) openTransactions() *Telling {
	if !p.group.Config.ReadCommitted {
		return nil
	}
	writers := writersTo(p.evidence.spec, p.group)
	for i := range p.evidence.spec.Groups {
		if g := &p.evidence.spec.Groups[i]; g.Writer != nil && g.Forward != nil && slices.Contains(p.group.Topics, *g.Forward) {
			writers = append(writers, g.Writer)
		}
	}
	w := largest(writers, func(w **scenario.Producer) float64 { return (*w).CommitEvery.Seconds() })
	if w == nil || 3*(*w).CommitEvery < p.lag {
		return nil
	}
	told := new(Telling)
	told.blameCommitInterval(p.group, *w)
	return told
}

// scaling explains a lag by what the group's autoscaler did, or did too late.
func (p *lagPeak) scaling() *Telling {
	set, g := p.set, p.group
	a := g.Autoscaler
	if a == nil {
		return nil
	}
	size, shrunk := g.Size(g.PodsFor(p.before)), scaledDown(set, g.Name, p.since)
	since := result.Clock(p.since, p.evidence.spec.Duration)
	switch {
	case waitedForNodes(set, g):
		return p.because("nodes", fmt.Sprintf("%s fell behind at %s, and new members waited for nodes, which take %s to start", g.Name, since, span(g.Nodes.Start)))
	case shrunk != nil && p.before >= min(p.partitions, g.MostMembers()):
		return p.because(classScaledLate, fmt.Sprintf("%s fell behind when its autoscaler scaled it down to %s at %s", g.Name, g.Size(shrunk.To), span(shrunk.At)))
	case shortOfPartitions(set, g.Name, p.at):
		tolerance := a.Parameters["tolerance"]
		if a.Behavior != nil {
			tolerance = a.Behavior.Up.Tolerance
		}
		return p.because(classTolerance, fmt.Sprintf("KEDA kept %s at %s for %s: the HPA's tolerance of %s leaves out the last ones",
			g.Name, g.Size(g.PodsFor(p.most)), many(p.partitions, "partition"), result.Percent(tolerance)))
	case p.before < min(p.most, p.partitions) && p.wasShort():
		why := fmt.Sprintf("%s had %s when it fell behind at %s, and its autoscaler added others too late", g.Name, size, since)
		switch class, limit := p.bottleneck(p.most, p.at, p.lag/5); class { // the group may have been too small in the end, too
		case classHot: // which no number of consumers prevents
			return p.because(class, limit)
		case classAtMaximum:
			why += "; then " + limit
		}
		return p.because(classScaledLate, why)
	}
	if d := p.lastResize(); d != nil {
		return p.because(classScaledLate, fmt.Sprintf("%s fell behind when its autoscaler resized it from %s to %s at %s", g.Name, g.Size(d.From), g.Size(d.To), span(d.At)))
	}
	return nil
}

// wasShort reports whether the consumers that the group had before it fell behind could not have kept up.
func (p *lagPeak) wasShort() bool {
	class, _ := p.bottleneck(p.before, p.at, p.lag/2)
	return class != "" || p.before == 0 || len(p.group.Processing.Calls) > 0
}

// lastResize is the last change of the group's size between shortly before it fell behind and the peak, or nil.
func (p *lagPeak) lastResize() (last *result.Decision) {
	for i := range p.set.Decisions {
		d := &p.set.Decisions[i]
		if d.Group == p.group.Name && d.From != d.To && d.At <= p.at && d.At+p.group.Startup >= p.since-2*p.set.Grid.Step {
			last = d
		}
	}
	return last
}

// scaledDown is the last decision that shrank a group in the step of the time series that ends at a
// time, or nil.
func scaledDown(set *result.Set, group string, at time.Duration) (last *result.Decision) {
	for i := range set.Decisions {
		if d := &set.Decisions[i]; d.Group == group && d.To < d.From && d.At <= at && d.At >= at-set.Grid.Step {
			last = d
		}
	}
	return last
}

// shortOfPartitions reports whether the HPA's tolerance held back KEDA's last decision about a group before a time.
func shortOfPartitions(set *result.Set, group string, at time.Duration) (short bool) {
	for i := range set.Decisions {
		if d := &set.Decisions[i]; d.Group == group && d.At <= at {
			short = d.Held == "tolerance of KEDA's HPA"
		}
	}
	return short
}

// rebalance explains a lag that is no longer than partitions were without an owner.
func (p *lagPeak) rebalance() *Telling {
	pause := p.duration("rebalance.pause{group=" + p.group.Name + "}")
	if 2*pause < p.lag {
		return nil
	}
	why := fmt.Sprintf("partitions had no consumer for up to %s while %s rebalanced", roughly(pause), p.group.Name)
	if triggers := p.rebalanceTriggers(p.group); len(triggers) > 0 {
		why = strings.Join(triggers, " and ") + ", and " + why
	}
	return p.because("rebalance", why)
}

// nearCapacity explains a lag of a group that is nominally fast enough, but has almost no headroom or depends on
// saturated services.
func (p *lagPeak) nearCapacity() *Telling {
	const busy = 0.85
	g, working := p.group, min(p.most, p.partitions)
	for _, s := range p.evidence.spec.Services {
		line, found := p.set.SeriesNamed("service.busy{service=" + s.Name + "}")
		if found && len(g.Processing.Calls) > 0 && line.Worst() >= 0 && line.Max[line.Worst()] >= busy {
			return p.because("services", fmt.Sprintf("%s waited for the services that it calls: %s had almost no free threads", g.Name, s.Name))
		}
	}
	from := max(0, p.since-p.set.Grid.Step)
	rate, each := p.rate(from, max(from+p.set.Grid.Step, min(p.at, p.evidence.spec.Duration))), recordsEach(g)
	if capacity := float64(working) * each; rate >= busy*capacity && working > 0 {
		return p.because(classFewMembers, fmt.Sprintf("%s runs close to its capacity: %s arrive and %s %s", g.Name, perSecond(rate), handle(working), perSecond(capacity)))
	}
	// The consumer of a hot partition may own other busy ones, which bottleneck counts as average.
	if hot := p.hottest(); hot != nil && working > 0 && hot.ofTopic*float64(p.partitions) > 1.2 && rate*hot.ofTopic*float64(share(p.partitions, working)) >= busy*each {
		return p.because(classHot, p.hotWords(hot)+", and its consumer cannot keep up")
	}
	return nil
}

// recovery explains a lag during re-replication, or during an outage at a random time.
func (p *lagPeak) recovery() *Telling {
	var cause *scenario.Fault
	for _, f := range p.brokerFaults() {
		if f.Process != nil && 2*cmp.Or(p.duration(Stall), p.duration("leader.failover")) >= p.lag/2 {
			return p.because("fault", fmt.Sprintf("%s could not read during a random fault (%s)", p.group.Name, p.evidence.spec.FaultWords(f)))
		}
		if f.Process == nil && f.At <= p.at {
			cause = f
		}
	}
	if cause == nil {
		return nil
	}
	line, found := p.set.SeriesNamed("under_replicated")
	k := int((p.since - p.set.Grid.Start) / p.set.Grid.Step)
	catchingUp := found && k < len(line.Max) && max(line.Max[k], line.Max[max(0, k-1)]) > 0
	moving := cause.Move != nil && (p.value("reassign.time") == 0 || cause.At+p.duration("reassign.time") >= p.since-p.set.Grid.Step)
	if !moving && (!catchingUp || cause.Duration == scenario.Forever) {
		return nil
	}
	return p.because(classCopying, fmt.Sprintf("%s fell behind during the re-replication after %s", p.group.Name, faultAt(p.evidence.spec, cause)))
}
