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
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A lagPeak is the worst lag of a group in a run of the flow model.
type lagPeak struct {
	*runDiagnoser
	*consumerGroupLoad
	startTime, peakTime time.Duration // times at which the consumer group began to lag and at which its lag peaked
	peakLag             time.Duration
	isMissingFromSeries bool // the time series does not show the peak, so its time is unknown
	// consumerCountBeforeLag is the number of consumers just before the group fell behind.
	// maxConsumerCount is the largest number of consumers between then and the peak of the lag.
	consumerCountBeforeLag, maxConsumerCount int
}

// explainFlowLag explains the lag of the group that lagged most, from the time series. The batch model
// uses it for share groups.
func (rd *runDiagnoser) explainFlowLag() *Explanation {
	g := rd.groupWithLargestMetric(MetricLag)
	if g == nil {
		return rd.unknownExplanation(MetricLag, "the result does not show which group lagged")
	}
	series, found := rd.results.SeriesByName(MetricLag + metricname.OfGroup(g.Name))
	if !found || series.PeakIndex() < 0 {
		return rd.unknownExplanation(MetricLag, "the result has no time series of the lag")
	}
	peak := series.PeakIndex()
	first := peak
	for first > 0 && series.Max[first-1] > max(MinReportedDelay.Seconds(), series.Max[peak]/50) {
		first--
	}
	if rd.results.Plane == modelname.Batch { // Its grid is so fine that the lag began many points before it became noticeable.
		first = max(0, first-int(secondsToDuration(series.Max[first])/rd.results.Grid.Step))
	}
	lag := rd.metricDuration(MetricLag + metricname.OfGroup(g.Name))
	isMissing := series.Max[peak] < lag.Seconds()/2
	if isMissing { // Search the whole run for the cause.
		first, peak = 0, len(series.Max)-1
	}
	p := &lagPeak{
		runDiagnoser: rd, consumerGroupLoad: rd.estimateGroupLoad(g), startTime: rd.results.Grid.At(first), peakTime: rd.results.Grid.At(peak),
		peakLag: lag, isMissingFromSeries: isMissing, consumerCountBeforeLag: g.Members, maxConsumerCount: g.Members,
	}
	if members, found := rd.results.SeriesByName(metricname.ConsumersMembers + metricname.OfGroup(g.Name)); found {
		p.consumerCountBeforeLag = int(math.Round(members.Mean[max(0, first-1)]))
		p.maxConsumerCount = p.consumerCountBeforeLag
		for _, n := range members.Mean[first : peak+1] {
			if n > float64(p.maxConsumerCount) { // Track the largest group size. Missing points are NaN and fail the comparison.
				p.maxConsumerCount = int(math.Round(n))
			}
		}
	}
	p.ignoreOverloadsBefore = p.startTime - 2*rd.results.Grid.Step
	if g.Autoscaler == nil {
		p.maxConsumerCount = g.Members
	}
	explanation := p.findCause()
	p.blameAutoscalerSettings(explanation)
	explanation.Title, explanation.Group = fmt.Sprintf("Group %s lagged by up to %s.", g.Name, format.RoundedDuration(p.peakLag)), g.Name
	return explanation
}

// estimateGroupLoad returns the traffic that a consumer group has to process. The scenario does not
// state the rate of some topics, such as those that services publish to. For these the rate is
// estimated from the run's results, assuming that the topic receives a constant fraction of all
// traffic.
func (rd *runDiagnoser) estimateGroupLoad(g *scenario.Group) *consumerGroupLoad {
	d := newConsumerGroupLoad(rd.spec, g)
	for _, topic := range g.Topics {
		topicFraction := rd.metricValue(rd.topicMetricName(metricname.RecordsGenerated,
			&rd.spec.Topics[topic])) / rd.metricValue(metricname.RecordsGenerated)
		if topicFraction > 0 && !slices.ContainsFunc(d.inputTraffic, func(f guarantee.ProducerTraffic) bool { return f.TopicIndex == topic }) {
			d.inputTraffic = append(d.inputTraffic, guarantee.ProducerTraffic{TopicIndex: topic, RecordsBetween: func(from, to time.Duration) float64 {
				return topicFraction * produceRateAt(rd.results, to) * (to - from).Seconds()
			}})
		}
	}
	return d
}

// findCause tries each cause of lag in the flow model and returns the first one that the run's
// metrics support. Insufficient capacity is checked before injected faults, because a fault that
// merely coincides with an overload did not cause the lag.
func (p *lagPeak) findCause() *Explanation {
	set, spec, g := p.results, p.runDiagnoser.spec, p.group
	sawOversizedRecord := g.Forward != nil && slices.ContainsFunc(set.Warnings, func(w diag.Warning) bool {
		return w.Kind == diag.RecordRejected && w.Subject == g.Name
	})
	for _, try := range []func() *Explanation{
		func() *Explanation {
			return p.newLagExplanation("never written", describeForwardingStop(spec, g, sawOversizedRecord))
		},
		func() *Explanation {
			return p.newLagExplanation(failureModeQuota, describeFlowModelThrottling(set, spec, g, p.peakLag/2))
		},
		p.blameUnreadableGroup,
		p.blameLinkThroughput,
		p.blameShareGroup,
		p.blameConstantBlocking,
		p.blameOverload,
		p.blameClientOrTopicFault,
		p.blameDelayByBrokerOverload,
		p.blameReadReplica,
		p.blameBrokerOutage,
		p.blameDelayByReReplication,
		p.blameCausingFault,
		p.blameDelayByDegradation,
		func() *Explanation {
			return p.newLagExplanation("state", describeStateTransferLag(set, spec, g, p.runIndex, p.peakTime, p.peakLag.Seconds()))
		},
		func() *Explanation {
			return p.newLagExplanation(failureModeFetchWait, describeFetchWaitLag(spec, g, p.consumerCountBeforeLag, p.peakLag))
		},
		p.blameOpenTransactions,
		p.blameFailingRecords,
		p.blameAutoscalerDecision,
		p.blameRebalance,
		p.blameLowHeadroom,
		p.blameBrokerRecoveryOrRandomFault,
	} {
		if explanation := try(); explanation != nil {
			p.mentionStateRestore(explanation)
			return explanation
		}
	}
	return p.unknownExplanation(MetricLag, fmt.Sprintf("%s had enough capacity, and no fault, quota or rescaling coincides with its lag", g.Name))
}

// newLagExplanation returns an explanation with the given failure mode, the root cause text why and
// the matching Kafka rule. It returns nil if why is empty.
func (p *lagPeak) newLagExplanation(failureMode, why string) *Explanation {
	if why == "" {
		return nil
	}
	ex := &explainer{explanation: Explanation{FailureMode: failureMode, RootCause: why}}
	if !p.group.IsShareGroup() || failureMode == failureModeAutoscalerAtMax { // The other rules assume one owner per partition.
		ex.addLagRule()
	}
	return &ex.explanation
}

// newFellBehindExplanation returns an explanation whose root cause states that the group fell behind.
// circumstances continues the sentence.
func (p *lagPeak) newFellBehindExplanation(failureMode, circumstances string) *Explanation {
	e := p.newLagExplanation(failureMode, p.group.Name+" fell behind "+circumstances)
	e.Facts = result.CauseFacts{Form: result.GroupFellBehind, Groups: []string{p.group.Name}}
	if strings.Contains(p.group.Name, " ") { // Such a name would be hard to read after "consumer group".
		e.Facts.Form = result.NamesLag
	}
	return e
}

// blameOverload attributes a consumer group's lag to insufficient processing capacity. It returns
// nil if the group could have kept up at the largest size that it reached.
func (p *lagPeak) blameOverload() *Explanation {
	g := p.group
	failureMode, why := p.findBottleneck(p.maxConsumerCount, p.peakTime, p.peakLag)
	switch {
	case failureMode == "":
		return nil
	case failureMode == failureModeScaledLate && waitedForNodes(p.results, g), failureMode == failureModeUnevenAssignment && g.Autoscaler != nil, failureMode == failureModeScaledLate && wasLimitedByTolerance(p.results, g.Name, p.peakTime):
		if explanation := p.blameAutoscalerDecision(); explanation != nil {
			if failureMode == failureModeUnevenAssignment {
				explanation.RootCause += ". In addition, " + why
			}
			return explanation
		}
	}
	explanation := p.newLagExplanation(failureMode, why)
	explanation.Fixes = suggestCapacityFixes(newFixContext(p.runDiagnoser.spec, g), failureMode)
	return explanation
}

// suggestCapacityFixes returns the fixes for a consumer group whose capacity is insufficient in the
// way that failureMode names.
func suggestCapacityFixes(fc *fixContext, failureMode string) []Fix {
	if failureMode == failureModeAutoscalerAtMax {
		return slices.DeleteFunc(suggestAutoscalerChanges(fc), func(c Fix) bool { return !strings.Contains(c.Overrides[0].Path, ".autoscaler.max") })
	}
	if failureMode != failureModeTooFewPartitions && failureMode != failureModeHotPartition {
		return append(suggestMoreGroupMembers(fc), suggestAutoscalerChanges(fc)...)
	}
	return append([]Fix{{
		Description: "add partitions and a consumer for each, or speed up processing",
		TradeOff:    "the partition count cannot be reduced later, and keys may move to other partitions",
	}}, suggestShareGroup(fc)...)
}

// blameBrokerOutage attributes a consumer group's lag to a full broker disk, or to an ISR below
// min.insync.replicas in a topic that the group reads. It returns nil if neither applies.
func (p *lagPeak) blameBrokerOutage() *Explanation {
	if at, full := p.diskFullAt(); full && at <= p.peakTime && (p.findCausingFault() == nil || at >= p.startTime-2*p.results.Grid.Step) && p.metricDuration(MetricStall) >= MinReportedDelay {
		explanation := new(Explanation)
		explanation.blameFullDisk(p.runDiagnoser.spec, p.group.Cluster, at)
		return explanation
	}
	for _, t := range p.group.Topics {
		if topic := &p.runDiagnoser.spec.Topics[t]; 2*p.timeBelowMinISR(topic) >= p.peakLag && p.wasBelowMinISR() {
			return p.blameUnderMinISR(MetricLag, topic, readsBlockedText)
		}
	}
	return nil
}

// clientResumeTime is how long clients may need to resume after an outage: the default of request.timeout.ms.
const clientResumeTime = 30 * time.Second

// wasBelowMinISR reports whether an ISR may have been smaller than min.insync.replicas when the
// group fell behind. It also returns true if the time series never shows such an ISR, because a
// short episode can fall between two points of the series.
func (p *lagPeak) wasBelowMinISR() bool {
	series, found := p.results.SeriesByName(metricname.UnderMinISR)
	if !found || series.PeakIndex() < 0 || series.Max[series.PeakIndex()] == 0 {
		return true
	}
	for k, partitions := range series.Max {
		if at := p.results.Grid.At(k); partitions > 0 && at >= p.startTime-2*p.results.Grid.Step-clientResumeTime && at <= p.peakTime {
			return true
		}
	}
	return false
}

// blameCausingFault attributes the lag to the fault from findCausingFault. It returns nil if there is none.
func (p *lagPeak) blameCausingFault() *Explanation {
	spec, f := p.runDiagnoser.spec, p.findCausingFault()
	if f == nil {
		return nil
	}
	e := p.newFellBehindExplanation("fault", conjunctionFor(f)+" "+describeFaultWithTime(spec, f)+p.slowedCapacitySuffix(f))
	for _, t := range slices.Concat([]scenario.Target{f.Target}, f.Between[0], f.Between[1]) {
		isGroup := t.Kind == scenario.TargetGroupMember || t.Kind == scenario.TargetConsumerNode
		if isGroup && !slices.Contains(e.Facts.Groups, spec.Groups[t.Group].Name) {
			e.Facts.Groups = append(e.Facts.Groups, spec.Groups[t.Group].Name)
		}
	}
	return e
}

// findCausingFault returns the first fault that could have affected the group since shortly before it
// fell behind, or nil.
func (p *lagPeak) findCausingFault() *scenario.Fault {
	spec, g := p.runDiagnoser.spec, p.group
	from := p.startTime - 2*p.results.Grid.Step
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
		case blocksAllTraffic(f):
			affects = p.isCausedByPartition(f, from)
		case p.disruptsBrokers(f):
			affects = p.isCausedByBrokerFault(f, from, isOngoing) || isOngoing && zones.StopsGroup(spec, f, g)
		case f.Kind == scenario.ClusterEvacuation:
			affects = f.At >= from || isOngoing && f.To == g.Cluster
		default:
			affects = (p.targetsGroup(f, g) || p.targetsUpstreamGroup(f)) && (f.At >= from || isOngoing && (f.Kind == scenario.SlowDownstream || f.Kind == scenario.ConsumerHang || stopsWholeGroup(f)))
		}
		if affects {
			return f
		}
	}
	return nil
}

func stopsWholeGroup(f *scenario.Fault) bool {
	return (f.Kind == scenario.ConsumerStop || f.Kind == scenario.ConsumerCrash) && f.Target.Node == 0
}

// slowedCapacitySuffix compares the group's arrival rate with its capacity during a fault that slows
// down all of its consumers. It returns "" for other faults, if the capacity was sufficient, or if
// the capacity also depends on an autoscaler or on calls to services.
func (p *lagPeak) slowedCapacitySuffix(f *scenario.Fault) string {
	g := p.group
	slowsAll := f.Kind == scenario.SlowDownstream && p.targetsGroup(f, g) && (f.Target.Kind != scenario.TargetGroupMember || f.Target.Node == 0)
	if !slowsAll || g.Autoscaler != nil || len(g.Processing.Calls) > 0 {
		return ""
	}
	active := g.ActiveMembers(g.Members, p.partitionCount)
	capacity := float64(active) * consumerThroughput(g) / f.Factor
	arrivals := p.arrivalRate(f.At, f.At+min(f.Duration, p.peakTime-f.At))
	if arrivals <= capacity {
		return ""
	}
	return fmt.Sprintf(". Records arrive at %s but %s only %s", format.RoundedRate(arrivals), formatConsumerCapacityPrefix(active), format.RoundedRate(capacity))
}

// targetsUpstreamGroup reports whether a fault targets a group that forwards records to the lagging
// group, so that they arrive late.
func (p *lagPeak) targetsUpstreamGroup(f *scenario.Fault) bool {
	return slices.ContainsFunc(p.runDiagnoser.spec.Groups, func(g scenario.Group) bool {
		return g.Forward != nil && slices.Contains(p.group.Topics, *g.Forward) && p.targetsGroup(f, &g)
	})
}

// isCausedByBrokerFault reports whether a broker fault can account for the lag. Records that waited
// in their producers during an outage are already old when it ends, so the lag may begin only then.
func (p *lagPeak) isCausedByBrokerFault(f *scenario.Fault, from time.Duration, isOngoing bool) bool {
	spec, g := p.runDiagnoser.spec, p.group
	if g.Forward != nil && f.Target.Cluster == spec.Topics[*g.Forward].Cluster && (isOngoing || f.At >= from) {
		return true
	}
	stall := p.metricDuration(MetricStall)
	return f.At >= from || f.At+stall >= from-clientResumeTime && 2*stall >= p.peakLag || f.Kind == scenario.RollingRestart && p.peakLag < p.results.Grid.Step+2*stall
}

// blameOpenTransactions attributes the lag of a read_committed consumer group to a producer that
// keeps its transactions open for a long time. It returns nil if no producer's commit interval is
// long enough.
func (p *lagPeak) blameOpenTransactions() *Explanation {
	if !p.group.Config.ReadCommitted {
		return nil
	}
	producers := producersFeedingGroup(p.runDiagnoser.spec, p.group)
	for i := range p.runDiagnoser.spec.Groups {
		if g := &p.runDiagnoser.spec.Groups[i]; g.Writer != nil && g.Forward != nil && slices.Contains(p.group.Topics, *g.Forward) {
			producers = append(producers, g.Writer)
		}
	}
	w := largestBy(producers, func(w **scenario.Producer) float64 { return (*w).CommitEvery.Seconds() })
	if w == nil || 3*(*w).CommitEvery < p.peakLag {
		return nil
	}
	explanation := new(Explanation)
	explanation.blameCommitInterval(p.group, *w)
	return explanation
}

// blameAutoscalerDecision attributes a lag to a wrong or late decision of the group's autoscaler. It returns
// nil if the autoscaler was not the cause.
func (p *lagPeak) blameAutoscalerDecision() *Explanation {
	set, g := p.results, p.group
	a := g.Autoscaler
	if a == nil {
		return nil
	}
	size, shrunk := g.FormatPodCount(g.PodCountForConsumers(p.consumerCountBeforeLag)), lastScaleDown(set, g.Name, p.startTime)
	since := formatTimeInRun(p.runDiagnoser.spec, p.startTime)
	switch {
	case waitedForNodes(set, g):
		return p.newFellBehindExplanation("nodes", fmt.Sprintf("at %s, and new members waited for nodes, which take %s to start",
			since, format.Duration(g.Nodes.Start)))
	case shrunk != nil && p.consumerCountBeforeLag >= g.ActiveMembers(g.MaxMembers(), p.partitionCount):
		if slices.ContainsFunc(set.Decisions, func(d result.Decision) bool {
			return d.Group == g.Name && d.To < d.From && d.At > p.startTime && d.At < p.peakTime
		}) {
			return p.newLagExplanation(failureModeScaledLate, fmt.Sprintf("whenever %s has caught up, its autoscaler scales it down and the lag builds up again", g.Name))
		}
		return p.newFellBehindExplanation(failureModeScaledLate, fmt.Sprintf("when its autoscaler scaled it down to %s at %s",
			g.FormatPodCount(shrunk.To), formatTimeInRun(p.runDiagnoser.spec, shrunk.At)))
	case wasLimitedByTolerance(set, g.Name, p.peakTime):
		tolerance := a.Parameters["tolerance"]
		if a.Behavior != nil {
			tolerance = a.Behavior.Up.Tolerance
		}
		return p.newLagExplanation(failureModeAutoscalerTolerance, fmt.Sprintf("KEDA kept %s at %s for %s, because the HPA ignores changes within its tolerance of %s",
			g.Name, g.FormatPodCount(g.PodCountForConsumers(p.maxConsumerCount)), format.Count(p.partitionCount, "partition"), format.Percent(tolerance)))
	case p.consumerCountBeforeLag < p.group.ActiveMembers(p.maxConsumerCount, p.partitionCount) && p.wasUnderprovisioned():
		why := fmt.Sprintf("%s had %s when it fell behind at %s, and its autoscaler scaled up too late", g.Name, size, since)
		switch failureMode, limit := p.findBottleneck(p.maxConsumerCount, p.peakTime, p.peakLag/5); failureMode { // Check whether the group was overloaded even at its largest size.
		case failureModeHotPartition: // Blame the hot partition and not the autoscaler, because more consumers would not help.
			return p.newLagExplanation(failureMode, limit)
		case failureModeAutoscalerAtMax:
			why += ". Later, " + limit
		}
		e := p.newLagExplanation(failureModeScaledLate, why)
		e.Facts = result.CauseFacts{Form: result.NamesLag, Groups: []string{g.Name}}
		return e
	}
	if d := p.lastGroupResize(); d != nil && !p.wasBuiltUpBefore(d.At) {
		return p.newFellBehindExplanation(failureModeScaledLate, fmt.Sprintf("when its autoscaler resized it from %s to %s at %s",
			g.FormatPodCount(d.From), g.FormatPodCount(d.To), formatTimeInRun(p.runDiagnoser.spec, d.At)))
	}
	return nil
}

// wasUnderprovisioned reports whether the group had too few consumers to keep up when it began to
// fall behind.
func (p *lagPeak) wasUnderprovisioned() bool {
	failureMode, _ := p.findBottleneck(p.consumerCountBeforeLag, p.peakTime, p.peakLag/2)
	return failureMode != "" || p.consumerCountBeforeLag == 0 || len(p.group.Processing.Calls) > 0
}

// lastGroupResize returns the last change of the group's size between shortly before it fell behind and
// the peak, or nil.
func (p *lagPeak) lastGroupResize() (last *result.Decision) {
	for i := range p.results.Decisions {
		d := &p.results.Decisions[i]
		if d.Group == p.group.Name && d.From != d.To && d.At <= p.peakTime && d.At+p.group.Startup >= p.startTime-2*p.results.Grid.Step {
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
			limited = d.Held == autoscale.NearPartitionCount
		}
	}
	return limited
}

// blameRebalance attributes a lag to a rebalance if partitions had no owner for at least half as
// long as the lag. It returns nil otherwise.
func (p *lagPeak) blameRebalance() *Explanation {
	pause := p.metricDuration(metricname.RebalancePause + metricname.OfGroup(p.group.Name))
	if 2*pause < p.peakLag {
		return nil
	}
	why := fmt.Sprintf("partitions had no consumer for up to %s while %s rebalanced", format.RoundedDuration(pause), p.group.Name)
	if triggers := p.rebalanceTriggers(p.group); len(triggers) > 0 {
		why = strings.Join(triggers, " and ") + ". As a result, " + why
	}
	return p.newLagExplanation("rebalance", why)
}

// blameLowHeadroom attributes lag to a consumer group that runs close to its capacity, or that
// calls a service with almost no free threads. It returns nil if neither applies.
func (p *lagPeak) blameLowHeadroom() *Explanation {
	const busyThreshold = 0.85
	g, active := p.group, p.group.ActiveMembers(p.maxConsumerCount, p.partitionCount)
	for _, s := range p.runDiagnoser.spec.Services {
		series, found := p.results.SeriesByName(metricname.ServiceBusy + metricname.OfService(s.Name))
		if found && len(g.Processing.Calls) > 0 && series.PeakIndex() >= 0 && series.Max[series.PeakIndex()] >= busyThreshold {
			return p.newLagExplanation("services", fmt.Sprintf("%s waited for the services that it calls: %s had almost no free threads", g.Name, s.Name))
		}
	}
	from := max(0, p.startTime-p.results.Grid.Step)
	rate, perConsumer := p.arrivalRate(from, max(from+p.results.Grid.Step, min(p.peakTime, p.runDiagnoser.spec.Duration))), consumerThroughput(g)
	if capacity := float64(active) * perConsumer; rate >= busyThreshold*capacity && active > 0 {
		return p.newLagExplanation(failureModeTooFewMembers, fmt.Sprintf("%s runs close to its capacity: records arrive at %s and %s %s", g.Name, format.RoundedRate(rate), formatConsumerCapacityPrefix(active), format.RoundedRate(capacity)))
	}
	// Check the busiest partition again, assuming this time that its consumer's other partitions
	// are equally busy. findBottleneck assumed that they have average load.
	if hot := p.hottestPartition(); hot != nil && active > 0 && hot.fractionOfTopicRecords*float64(p.partitionCount) > 1.2 && rate*hot.fractionOfTopicRecords*float64(ceilDiv(p.partitionCount, active)) >= busyThreshold*perConsumer*float64(ceilDiv(active, p.partitionCount)) {
		return p.newLagExplanation(failureModeHotPartition, p.describeHotPartition(hot)+", and its consumer cannot keep up")
	}
	return nil
}

// blameBrokerRecoveryOrRandomFault attributes a lag to re-replication after a broker fault, or to a
// broker fault that the scenario injects at random times. It returns nil if neither applies.
func (p *lagPeak) blameBrokerRecoveryOrRandomFault() *Explanation {
	var cause *scenario.Fault
	for _, f := range p.brokerFaults() {
		if f.Process != nil && 2*cmp.Or(p.metricDuration(MetricStall),
			p.metricDuration(metricname.LeaderFailover)) >= p.peakLag/2 {
			return p.newLagExplanation("fault", fmt.Sprintf("%s could not read during a random fault (%s)", p.group.Name, p.runDiagnoser.spec.DescribeFault(f)))
		}
		if f.Process == nil && f.At <= p.peakTime {
			cause = f
		}
	}
	series, found := p.results.SeriesByName(metricname.UnderReplicated)
	k := int((p.startTime - p.results.Grid.Start) / p.results.Grid.Step)
	catchingUp := found && k < len(series.Max) && max(series.Max[k], series.Max[max(0, k-1)]) > 0
	if replacement := p.describeOperatorReplacement(cause, p.peakTime); catchingUp && replacement != "" {
		return p.newReReplicationExplanation(replacement)
	}
	if cause == nil {
		return nil
	}
	moving := cause.Move != nil && (p.metricValue(metricname.ReassignTime) == 0 ||
		cause.At+p.metricDuration(metricname.ReassignTime) >= p.startTime-p.results.Grid.Step)
	if !moving && (!catchingUp || cause.Duration == scenario.Forever) {
		return nil
	}
	return p.newReReplicationExplanation(describeFaultWithTime(p.runDiagnoser.spec, cause))
}

// blameDelayByReReplication attributes a lag to records that waited behind re-replication traffic in
// a replica fetcher. The flow model adds that delay to lag.time, but not to its time series.
func (p *lagPeak) blameDelayByReReplication() *Explanation {
	cause := p.describeReReplicationCause()
	if cause == "" || !p.isMissingFromSeries || 2*p.metricDuration(metricname.ProduceLatency) < p.peakLag {
		return nil
	}
	return p.newReReplicationExplanation(cause)
}

func (p *lagPeak) newReReplicationExplanation(cause string) *Explanation {
	return p.newFellBehindExplanation(failureModeReReplication, "during the re-replication after "+cause)
}

// wasBuiltUpBefore reports whether a lag that spans several points of its series had reached half of
// its peak before the given time. An event at that time is then not its cause.
func (p *lagPeak) wasBuiltUpBefore(at time.Duration) bool {
	series, _ := p.results.SeriesByName(MetricLag + metricname.OfGroup(p.group.Name))
	point := int(at.Seconds()/p.results.Grid.Step.Seconds()) - 1
	return p.peakLag > 2*p.results.Grid.Step && point >= 0 && point < len(series.Max) && series.Max[point] > p.peakLag.Seconds()/2
}
