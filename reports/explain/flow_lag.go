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
	*runEvidence
	*groupDemand
	startTime, peakTime time.Duration // when the group fell behind, and when its lag peaked
	lag                 time.Duration
	// The number of consumers before the group fell behind, and the largest number that it had
	// until the peak.
	consumersBefore, maxConsumers int
}

// explainFlowLag explains the lag of the group that lagged most.
func (e *runEvidence) explainFlowLag() *Explanation {
	g := e.worstGroup(MetricLag)
	if g == nil {
		return e.unknownExplanation(MetricLag, "the result does not show which group lagged")
	}
	series, found := e.set.SeriesByName(MetricLag + "{group=" + g.Name + "}")
	if !found || series.PeakIndex() < 0 {
		return e.unknownExplanation(MetricLag, "the result has no time series of the lag")
	}
	peak := series.PeakIndex()
	first := peak
	for first > 0 && series.Max[first-1] > max(MinReportedDelay.Seconds(), series.Max[peak]/50) {
		first--
	}
	lag := e.metricDuration(MetricLag + "{group=" + g.Name + "}")
	if series.Max[peak] < lag.Seconds()/2 { // the peak fell between two samples, so it may have been at any time
		first, peak = 0, len(series.Max)-1
	}
	p := &lagPeak{
		runEvidence: e, groupDemand: e.demandFromResult(g), startTime: e.set.Grid.At(first), peakTime: e.set.Grid.At(peak),
		lag: lag, consumersBefore: g.Members, maxConsumers: g.Members,
	}
	if members, found := e.set.SeriesByName("consumers.members{group=" + g.Name + "}"); found {
		p.consumersBefore = int(math.Round(members.Mean[max(0, first-1)]))
		p.maxConsumers = p.consumersBefore
		for _, n := range members.Mean[first : peak+1] {
			if n > float64(p.maxConsumers) { // false for NaN
				p.maxConsumers = int(math.Round(n))
			}
		}
	}
	p.earliestOverloadEnd = p.startTime - 2*e.set.Grid.Step
	if g.Autoscaler == nil {
		p.maxConsumers = g.Members
	}
	explanation := p.findCause()
	explanation.Title, explanation.Group = fmt.Sprintf("Group %s lagged by up to %s.", g.Name, formatRoundedDuration(p.lag)), g.Name
	return explanation
}

// demandFromResult adds a feed from the result for each topic whose rate the scenario does not state, such as one that
// services publish to. It assumes that the topic has a constant share of all traffic.
func (e *runEvidence) demandFromResult(g *scenario.Group) *groupDemand {
	d := newGroupDemand(e.spec, g)
	for _, topic := range g.Topics {
		part := e.metricValue(e.topicMetricName("records.generated", &e.spec.Topics[topic])) / e.metricValue("records.generated")
		if part > 0 && !slices.ContainsFunc(d.feeds, func(f guarantee.Feed) bool { return f.Topic == topic }) {
			d.feeds = append(d.feeds, guarantee.Feed{Topic: topic, Records: func(from, to time.Duration) float64 {
				return part * produceRateAt(e.set, to) * (to - from).Seconds()
			}})
		}
	}
	return d
}

// findCause tries each cause of lag in the flow model and returns the first one that the run's
// metrics support. Capacity is checked before faults, because a fault during an overload is not its
// cause.
func (p *lagPeak) findCause() *Explanation {
	set, spec, g := p.set, p.runEvidence.spec, p.group
	sawOversizedRecord := g.Forward != nil && slices.ContainsFunc(set.Warnings, func(w string) bool { return strings.HasPrefix(w, spec.RejectedRecordMessage(g)) })
	for _, try := range []func() *Explanation{
		func() *Explanation {
			return p.explanationFor("never written", describeForwardingStop(spec, g, sawOversizedRecord))
		},
		func() *Explanation {
			return p.explanationFor(classQuota, describeFlowThrottling(set, spec, g, p.lag/2))
		},
		p.blameOverload,
		p.blameBrokerOutage,
		func() *Explanation { return p.explanationFor("fault", p.describeCausingFault()) },
		func() *Explanation {
			return p.explanationFor("state", describeStateTransferLag(set, spec, g, p.run, p.peakTime, p.lag.Seconds()))
		},
		func() *Explanation {
			return p.explanationFor(classFetchWait, describeFetchWaitLag(spec, g, p.consumersBefore, p.lag))
		},
		p.blameOpenTransactions,
		p.blameScaling,
		p.blameRebalance,
		p.blameLowHeadroom,
		p.blameRecovery,
	} {
		if explanation := try(); explanation != nil {
			return explanation
		}
	}
	return p.unknownExplanation(MetricLag, fmt.Sprintf("%s had enough capacity, and no fault, quota or rescaling coincides with its lag", g.Name))
}

// explanationFor returns an explanation with the given class and root cause, or nil if why is
// empty.
func (p *lagPeak) explanationFor(class, why string) *Explanation {
	if why == "" {
		return nil
	}
	t := &explainer{explanation: Explanation{Class: class, RootCause: why}}
	t.addLagRule()
	return &t.explanation
}

// blameOverload explains a lag that the group would have had even if it had been at its largest size all the time.
func (p *lagPeak) blameOverload() *Explanation {
	g := p.group
	class, why := p.findBottleneck(p.maxConsumers, p.peakTime, p.lag)
	switch {
	case class == "":
		return nil
	case class == classScaledLate && waitedForNodes(p.set, g), class == classUnevenAssignment && g.Autoscaler != nil, class == classScaledLate && wasLimitedByTolerance(p.set, g.Name, p.peakTime):
		if explanation := p.blameScaling(); explanation != nil {
			if class == classUnevenAssignment {
				explanation.RootCause += "; " + why
			}
			return explanation
		}
	}
	explanation := p.explanationFor(class, why)
	explanation.Fixes = suggestCapacityFixes(newFixContext(p.runEvidence.spec, g), class)
	return explanation
}

// suggestCapacityFixes returns the fixes for a class of bottleneck.
func suggestCapacityFixes(s *fixContext, class string) []Fix {
	if class == classAutoscalerAtMax {
		return slices.DeleteFunc(suggestAutoscalerChanges(s), func(c Fix) bool { return !strings.Contains(c.Overrides[0].Path, ".autoscaler.max") })
	}
	if class != classFewPartitions && class != classHotPartition {
		return append(suggestMoreMembers(s), suggestAutoscalerChanges(s)...)
	}
	return []Fix{{
		Description: "more partitions with a member for each, or processing that takes less time",
		TradeOff:    "partitions cannot be taken back, and records of a key may go to another one",
	}}
}

// blameBrokerOutage explains a lag by a full disk, or by ISRs below the minimum, in a topic that the group reads.
func (p *lagPeak) blameBrokerOutage() *Explanation {
	if at, full := p.diskFullAt(); full && at <= p.peakTime && (p.describeCausingFault() == "" || at >= p.startTime-2*p.set.Grid.Step) && p.metricDuration(MetricStall) >= MinReportedDelay {
		explanation := new(Explanation)
		explanation.blameFullDisk(p.runEvidence.spec, p.group.Cluster, at)
		return explanation
	}
	for _, t := range p.group.Topics {
		if topic := &p.runEvidence.spec.Topics[t]; 2*p.timeBelowMinISR(topic) >= p.lag && p.wasBelowMinISR() {
			return p.blameMinISR(MetricLag, topic, readsBlocked)
		}
	}
	return nil
}

// clientResumeTime is how long clients may need to resume after an outage: the default of request.timeout.ms.
const clientResumeTime = 30 * time.Second

// wasBelowMinISR reports whether an ISR may have been below the minimum when the group fell behind. An episode
// shorter than a step of the time series can fall between two samples.
func (p *lagPeak) wasBelowMinISR() bool {
	series, found := p.set.SeriesByName("under_min_isr")
	if !found || series.PeakIndex() < 0 || series.Max[series.PeakIndex()] == 0 {
		return true
	}
	for k, partitions := range series.Max {
		if at := p.set.Grid.At(k); partitions > 0 && at >= p.startTime-2*p.set.Grid.Step-clientResumeTime && at <= p.peakTime {
			return true
		}
	}
	return false
}

// describeCausingFault describes the first fault that could have affected the group since shortly
// before it fell behind. It returns "" if there is none.
func (p *lagPeak) describeCausingFault() string {
	spec, g := p.runEvidence.spec, p.group
	from := p.startTime - 2*p.set.Grid.Step
	for i := range spec.Faults {
		f := &spec.Faults[i]
		if f.Process != nil || f.At > p.peakTime {
			continue
		}
		isOngoing := f.Duration == scenario.Forever || f.At+f.Duration > from
		var affects bool
		switch {
		case f.Kind.Traits().Scope == scenario.AffectsServices:
			affects = affectsCalledService(spec.CallFanOut(g.Processing.Calls...), f, from, p.peakTime)
		case targetsBrokers(f):
			affects = p.isCausedByBrokerFault(f, from, isOngoing)
		case f.Kind == scenario.Evacuation:
			affects = f.At >= from || isOngoing && f.To == g.Cluster
		default:
			affects = (p.targetsGroup(f, g) || p.targetsUpstreamGroup(f)) && (f.At >= from || isOngoing && f.Kind == scenario.SlowDownstream)
		}
		if affects {
			return fmt.Sprintf("%s fell behind when %s", g.Name, describeFaultWithTime(spec, f))
		}
	}
	return ""
}

// targetsUpstreamGroup reports whether a fault targets a group that forwards records to the lagging
// group, so that they arrive late.
func (p *lagPeak) targetsUpstreamGroup(f *scenario.Fault) bool {
	return slices.ContainsFunc(p.runEvidence.spec.Groups, func(g scenario.Group) bool {
		return g.Forward != nil && slices.Contains(p.group.Topics, *g.Forward) && p.targetsGroup(f, &g)
	})
}

// isCausedByBrokerFault reports whether a broker fault can account for the lag. Records that waited
// in their producers during an outage are already old when it ends, so the lag may begin only then.
func (p *lagPeak) isCausedByBrokerFault(f *scenario.Fault, from time.Duration, isOngoing bool) bool {
	spec, g := p.runEvidence.spec, p.group
	if g.Forward != nil && f.Target.Cluster == spec.Topics[*g.Forward].Cluster && (isOngoing || f.At >= from) {
		return true
	}
	stall := p.metricDuration(MetricStall)
	return f.At >= from || f.At+stall >= from-clientResumeTime && 2*stall >= p.lag || f.Kind == scenario.RollingRestart && p.lag < p.set.Grid.Step+2*stall
}

// blameOpenTransactions explains the lag of a read_committed group by the commit interval of a producer.
func (p *lagPeak) blameOpenTransactions() *Explanation {
	if !p.group.Config.ReadCommitted {
		return nil
	}
	producers := producersFor(p.runEvidence.spec, p.group)
	for i := range p.runEvidence.spec.Groups {
		if g := &p.runEvidence.spec.Groups[i]; g.Writer != nil && g.Forward != nil && slices.Contains(p.group.Topics, *g.Forward) {
			producers = append(producers, g.Writer)
		}
	}
	w := largestBy(producers, func(w **scenario.Producer) float64 { return (*w).CommitEvery.Seconds() })
	if w == nil || 3*(*w).CommitEvery < p.lag {
		return nil
	}
	explanation := new(Explanation)
	explanation.blameCommitInterval(p.group, *w)
	return explanation
}

// blameScaling attributes a lag to a wrong or late decision of the group's autoscaler. It returns
// nil if the autoscaler was not the cause.
func (p *lagPeak) blameScaling() *Explanation {
	set, g := p.set, p.group
	a := g.Autoscaler
	if a == nil {
		return nil
	}
	size, shrunk := g.FormatSize(g.PodsFor(p.consumersBefore)), lastScaleDown(set, g.Name, p.startTime)
	since := result.FormatClock(p.startTime, p.runEvidence.spec.Duration)
	switch {
	case waitedForNodes(set, g):
		return p.explanationFor("nodes", fmt.Sprintf("%s fell behind at %s, and new members waited for nodes, which take %s to start", g.Name, since, formatDuration(g.Nodes.Start)))
	case shrunk != nil && p.consumersBefore >= min(p.partitions, g.MaxMembers()):
		return p.explanationFor(classScaledLate, fmt.Sprintf("%s fell behind when its autoscaler scaled it down to %s at %s", g.Name, g.FormatSize(shrunk.To), formatDuration(shrunk.At)))
	case wasLimitedByTolerance(set, g.Name, p.peakTime):
		tolerance := a.Parameters["tolerance"]
		if a.Behavior != nil {
			tolerance = a.Behavior.Up.Tolerance
		}
		return p.explanationFor(classAutoscalerTolerance, fmt.Sprintf("KEDA kept %s at %s for %s: the HPA's tolerance of %s leaves out the last ones",
			g.Name, g.FormatSize(g.PodsFor(p.maxConsumers)), pluralize(p.partitions, "partition"), result.FormatPercent(tolerance)))
	case p.consumersBefore < min(p.maxConsumers, p.partitions) && p.wasUnderprovisioned():
		why := fmt.Sprintf("%s had %s when it fell behind at %s, and its autoscaler added others too late", g.Name, size, since)
		switch class, limit := p.findBottleneck(p.maxConsumers, p.peakTime, p.lag/5); class { // the group may also have been too small at its largest size
		case classHotPartition: // no number of consumers helps with a hot partition
			return p.explanationFor(class, limit)
		case classAutoscalerAtMax:
			why += "; then " + limit
		}
		return p.explanationFor(classScaledLate, why)
	}
	if d := p.lastResize(); d != nil {
		return p.explanationFor(classScaledLate, fmt.Sprintf("%s fell behind when its autoscaler resized it from %s to %s at %s", g.Name, g.FormatSize(d.From), g.FormatSize(d.To), formatDuration(d.At)))
	}
	return nil
}

// wasUnderprovisioned reports whether the consumers that the group had before it fell behind could not have kept up.
func (p *lagPeak) wasUnderprovisioned() bool {
	class, _ := p.findBottleneck(p.consumersBefore, p.peakTime, p.lag/2)
	return class != "" || p.consumersBefore == 0 || len(p.group.Processing.Calls) > 0
}

// lastResize returns the last change of the group's size between shortly before it fell behind and
// the peak, or nil.
func (p *lagPeak) lastResize() (last *result.Decision) {
	for i := range p.set.Decisions {
		d := &p.set.Decisions[i]
		if d.Group == p.group.Name && d.From != d.To && d.At <= p.peakTime && d.At+p.group.Startup >= p.startTime-2*p.set.Grid.Step {
			last = d
		}
	}
	return last
}

// lastScaleDown returns the last decision that shrank a group during the time series step that ends
// at the given time, or nil.
func lastScaleDown(set *result.Set, group string, at time.Duration) (last *result.Decision) {
	for i := range set.Decisions {
		if d := &set.Decisions[i]; d.Group == group && d.To < d.From && d.At <= at && d.At >= at-set.Grid.Step {
			last = d
		}
	}
	return last
}

// wasLimitedByTolerance reports whether the HPA's tolerance limited KEDA's last decision for a
// group before the given time.
func wasLimitedByTolerance(set *result.Set, group string, at time.Duration) (limited bool) {
	for i := range set.Decisions {
		if d := &set.Decisions[i]; d.Group == group && d.At <= at {
			limited = d.Held == "tolerance of KEDA's HPA"
		}
	}
	return limited
}

// blameRebalance attributes a lag to a rebalance if partitions had no owner for at least half of
// it. It returns nil otherwise.
func (p *lagPeak) blameRebalance() *Explanation {
	pause := p.metricDuration("rebalance.pause{group=" + p.group.Name + "}")
	if 2*pause < p.lag {
		return nil
	}
	why := fmt.Sprintf("partitions had no consumer for up to %s while %s rebalanced", formatRoundedDuration(pause), p.group.Name)
	if triggers := p.rebalanceTriggers(p.group); len(triggers) > 0 {
		why = strings.Join(triggers, " and ") + ", and " + why
	}
	return p.explanationFor("rebalance", why)
}

// blameLowHeadroom explains a lag of a group that is nominally fast enough, but has almost no headroom or depends on
// saturated services.
func (p *lagPeak) blameLowHeadroom() *Explanation {
	const busyThreshold = 0.85
	g, active := p.group, min(p.maxConsumers, p.partitions)
	for _, s := range p.runEvidence.spec.Services {
		series, found := p.set.SeriesByName("service.busy{service=" + s.Name + "}")
		if found && len(g.Processing.Calls) > 0 && series.PeakIndex() >= 0 && series.Max[series.PeakIndex()] >= busyThreshold {
			return p.explanationFor("services", fmt.Sprintf("%s waited for the services that it calls: %s had almost no free threads", g.Name, s.Name))
		}
	}
	from := max(0, p.startTime-p.set.Grid.Step)
	rate, perConsumer := p.arrivalRate(from, max(from+p.set.Grid.Step, min(p.peakTime, p.runEvidence.spec.Duration))), consumerThroughput(g)
	if capacity := float64(active) * perConsumer; rate >= busyThreshold*capacity && active > 0 {
		return p.explanationFor(classFewMembers, fmt.Sprintf("%s runs close to its capacity: %s arrive and %s %s", g.Name, formatRate(rate), formatConsumersHandle(active), formatRate(capacity)))
	}
	// The consumer of a hot partition may own other busy partitions, which findBottleneck assumes
	// to have average load.
	if hot := p.hottestPartition(); hot != nil && active > 0 && hot.topicShare*float64(p.partitions) > 1.2 && rate*hot.topicShare*float64(ceilDiv(p.partitions, active)) >= busyThreshold*perConsumer {
		return p.explanationFor(classHotPartition, p.describeHotPartition(hot)+", and its consumer cannot keep up")
	}
	return nil
}

// blameRecovery explains a lag during re-replication, or during an outage at a random time.
func (p *lagPeak) blameRecovery() *Explanation {
	var cause *scenario.Fault
	for _, f := range p.brokerFaults() {
		if f.Process != nil && 2*cmp.Or(p.metricDuration(MetricStall), p.metricDuration("leader.failover")) >= p.lag/2 {
			return p.explanationFor("fault", fmt.Sprintf("%s could not read during a random fault (%s)", p.group.Name, p.runEvidence.spec.DescribeFault(f)))
		}
		if f.Process == nil && f.At <= p.peakTime {
			cause = f
		}
	}
	if cause == nil {
		return nil
	}
	series, found := p.set.SeriesByName("under_replicated")
	k := int((p.startTime - p.set.Grid.Start) / p.set.Grid.Step)
	catchingUp := found && k < len(series.Max) && max(series.Max[k], series.Max[max(0, k-1)]) > 0
	moving := cause.Move != nil && (p.metricValue("reassign.time") == 0 || cause.At+p.metricDuration("reassign.time") >= p.startTime-p.set.Grid.Step)
	if !moving && (!catchingUp || cause.Duration == scenario.Forever) {
		return nil
	}
	return p.explanationFor(classReReplication, fmt.Sprintf("%s fell behind during the re-replication after %s", p.group.Name, describeFaultWithTime(p.runEvidence.spec, cause)))
}
