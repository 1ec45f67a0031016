package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// Failure modes of share groups. In all models they are inferred from the scenario and the run's
// metrics, because the analysis of event logs assumes one owner and one offset per partition.
const (
	failureModeLockExpired = "lock expired"
	failureModeWindowFull  = "in-flight window"
	failureModeArchived    = "archived"
	failureModeShareState  = "share state"
)

// explainShareGroup explains a metric whose value comes mainly from a share group, or returns nil.
func (rd *runDiagnoser) explainShareGroup(metric string) *Explanation {
	var explanation *Explanation
	switch g := rd.groupWithLargestMetric(metric); {
	case metric == eventlog.LostSkipped.MetricName():
		explanation = rd.explainArchivedRecords(metric)
	case g == nil || !g.IsShareGroup():
	case metric == MetricLag && rd.metricDuration(metric) >= MinReportedDelay:
		// Without shared partitions, the event log can show further causes.
		if explanation = rd.explainFlowLag(); explanation.HasCause() || g.MaxMembers() > newConsumerGroupLoad(rd.spec, g).partitionCount {
			return explanation
		}
		return nil
	case metric == MetricDuplicatedConsumed:
		explanation = rd.explainShareRedelivery(g)
	}
	if explanation != nil {
		explanation.Title = rd.titleForMetric(metric)
	}
	return explanation
}

func newShareExplanation(g *scenario.Group, failureMode, why string, fixes ...[]Fix) *Explanation {
	rule := KafkaRule{
		"A consumer of a share group locks the records that it fetches. Unless it acknowledges them in time, they are delivered again, up to the delivery limit.",
		"core/.../share/SharePartition.java, releaseAcquisitionLockOnTimeout",
	}
	switch failureMode {
	case failureModeWindowFull:
		rule = KafkaRule{
			"A partition delivers at most share.partition.max.record.locks offsets beyond its oldest unacknowledged record.",
			"core/.../share/SharePartition.java, canAcquireRecords",
		}
	case failureModeShareState:
		rule = KafkaRule{
			"Acknowledgements are written to __share_group_state, and a new leader reads that state first. A failed attempt is retried after 2, 4, 8 and 16 s.",
			"server-common/.../persister/PersisterStateManager.java",
		}
	}
	return &Explanation{FailureMode: failureMode, Group: g.Name, RootCause: why, Rules: []KafkaRule{rule}, Fixes: slices.Concat(fixes...)}
}

// explainArchivedRecords explains records that a share group never processed.
func (rd *runDiagnoser) explainArchivedRecords(metric string) *Explanation {
	topic, shareGroups, otherGroups := rd.topicWithLargestMetric(metric), 0, 0
	for i := range rd.spec.Groups {
		g := &rd.spec.Groups[i]
		fc, limit := newFixContext(rd.spec, g), g.Config.Share.DeliveryLimit
		switch f := g.Processing.Failing; {
		case topic != nil && !slices.ContainsFunc(g.Topics, func(t int) bool { return &rd.spec.Topics[t] == topic }):
		case !g.IsShareGroup(), f != nil && (f.Then == scenario.SkipRecord || f.Last == scenario.SkipRecord):
			otherGroups++ // Skipping on purpose has the same explanation in any group.
		case f != nil && f.Then == scenario.BlockAndRetry && (f.Last != scenario.DeadLetter || len(f.Pauses) >= limit):
			return newShareExplanation(g, failureModeArchived, fmt.Sprintf("%s failed to process the records in %d deliveries, which have no backoff, so the brokers archived them", g.Name, limit),
				suggestDeadLetterOnLastDelivery(fc))
		case rd.metricValue(metricname.ThrottledTime+metricname.OfGroup(g.Name)) > 0:
			return newShareExplanation(g, failureModeArchived, fmt.Sprintf("%s exceeded its quota. A throttled fetch returns nothing but counts as a delivery, and records are archived after %d", g.Name, limit),
				suggestLargerQuotas(fc))
		case !g.Config.ResetEarliest && (g.Members == 0 || rd.findFaultOn(g, scenario.AddPartitions) != nil):
			return &Explanation{
				FailureMode: "position past it", Group: g.Name, RootCause: g.Name + " started at the end of partitions that already had records",
				Fixes: []Fix{{Description: "set share.auto.offset.reset=earliest for " + g.Name, Overrides: fc.groupOverrides("config.share.auto.offset.reset", "earliest"), TradeOff: "a new group reads the whole topic"}},
			}
		default:
			shareGroups++
		}
	}
	if shareGroups == 0 || otherGroups > 0 {
		return nil
	}
	if rd.metricValue(metricname.RecordsTruncated) > 0 {
		return &Explanation{FailureMode: "position past it", RootCause: "a log was truncated, and new records got offsets that the share group had already acknowledged"}
	}
	return rd.unknownExplanation(metric, "no processing failure, quota, offset reset or truncation affected the share group")
}

// findFaultOn returns the first fault of one of the given kinds that affects a group, or nil.
func (rd *runDiagnoser) findFaultOn(g *scenario.Group, kinds ...scenario.FaultKind) *scenario.Fault {
	for i := range rd.spec.Faults {
		if f := &rd.spec.Faults[i]; f.Process == nil && slices.Contains(kinds, f.Kind) && rd.targetsGroup(f, g) {
			return f
		}
	}
	return nil
}

func (rd *runDiagnoser) explainShareRedelivery(g *scenario.Group) *Explanation {
	if explanation := rd.blameSlowSharePolls(g); explanation != nil {
		return explanation
	}
	f := rd.findFaultOn(g, scenario.ConsumerCrash, scenario.ConsumerPause, scenario.ConsumerHang, scenario.SlowDownstream, scenario.NodeLoss, scenario.RackLoss)
	if faults := rd.brokerFaults(); f == nil && len(faults) > 0 {
		f = faults[0]
	}
	if f == nil {
		return rd.unknownExplanation(MetricDuplicatedConsumed, "no scheduled fault affects "+g.Name+", and its polls end before their locks expire")
	}
	why := fmt.Sprintf("after %s, %s could not acknowledge records that it had processed, so they were delivered again", describeFaultWithTime(rd.spec, f), g.Name)
	return newShareExplanation(g, "redelivered", why, suggestSmallerSharePolls(newFixContext(rd.spec, g)))
}

// blameSlowSharePolls returns an explanation if the records that a consumer acquires at once take
// longer than their locks, and the group has processed at least one such poll twice.
func (rd *runDiagnoser) blameSlowSharePolls(g *scenario.Group) *Explanation {
	records := g.Config.MaxPollRecords
	if !g.Config.Share.RecordLimit { // The consumer fetches from the leaders of all its partitions at once.
		records *= int64(min(len(rd.spec.Clusters[g.Cluster].Brokers), newConsumerGroupLoad(rd.spec, g).maxPartitionsPerConsumer(g.Members)))
	}
	took, lock := secondsToDuration(float64(records)/consumerThroughput(g)), g.Config.Share.LockDuration
	if took < lock || rd.metricValue(MetricDuplicatedConsumed+metricname.OfGroup(g.Name)) < min(float64(g.Config.MaxPollRecords), lock.Seconds()*consumerThroughput(g)) {
		return nil
	}
	why := fmt.Sprintf("a consumer of %s acquires up to %s and needs %s for them. Their locks expire after %s, so they are delivered again",
		g.Name, format.Count(records, "record"), format.RoundedDuration(took), format.Duration(lock))
	return newShareExplanation(g, failureModeLockExpired, why, suggestSmallerSharePolls(newFixContext(rd.spec, g)))
}

// blameShareGroup attributes a lag to the rules of share groups, or returns nil.
func (p *lagPeak) blameShareGroup() *Explanation {
	g, fc := p.group, newFixContext(p.runDiagnoser.spec, p.group)
	if !g.IsShareGroup() {
		return nil
	}
	if explanation := p.blameSlowSharePolls(g); explanation != nil {
		return explanation
	}
	if p.metricValue(metricname.ThrottledTime+metricname.OfGroup(g.Name)) > 0 && p.results.Plane == modelname.Batch {
		why := fmt.Sprintf("%s exceeded its quota, and the records of each throttled fetch stayed locked for %s", g.Name, format.Duration(g.Config.Share.LockDuration))
		return newShareExplanation(g, failureModeQuota, why, suggestLargerQuotas(fc))
	}
	window := g.Config.Share.MaxRecordLocks
	polls := ceilDiv(window, int(g.Config.MaxPollRecords))
	capacity := float64(polls*p.partitionCount) * consumerThroughput(g)
	if polls*p.partitionCount < p.maxConsumerCount && p.arrivalRate(p.startTime, min(p.peakTime, fc.spec.Duration)) > capacity {
		why := fmt.Sprintf("with a backlog, only %d of the %d consumers of %s get records, and they handle %s. A partition's window of %s holds %s of %d",
			polls*p.partitionCount, p.maxConsumerCount, g.Name, format.RoundedRate(capacity), format.Count(window, "record"), format.Count(polls, "poll"), g.Config.MaxPollRecords)
		if held := p.blameHeldLocks(); held != nil {
			why = held.RootCause + ". Then, " + why
		}
		return newShareExplanation(g, failureModeWindowFull, why, suggestSmallerSharePolls(fc), suggestLargerShareWindow(fc), suggestShorterLocks(fc))
	}
	for _, try := range []func() *Explanation{p.blameOverload, p.blameHeldLocks, p.blameOnlyConsumer, p.blameBrokerOutage, p.blameShareState} {
		if explanation := try(); explanation != nil {
			return explanation
		}
	}
	return nil
}

// coincidesWithLag reports whether a fault began shortly before the peak of the lag.
func (p *lagPeak) coincidesWithLag(f *scenario.Fault) bool {
	return f.Process == nil && f.At <= p.peakTime && f.At >= max(p.startTime, p.peakTime-2*p.peakLag)-2*p.results.Grid.Step-p.group.Config.Share.LockDuration
}

func (p *lagPeak) blameHeldLocks() *Explanation {
	g, fc := p.group, newFixContext(p.runDiagnoser.spec, p.group)
	f := p.findFaultOn(g, scenario.ConsumerPause, scenario.ConsumerHang, scenario.NodeLoss, scenario.RackLoss)
	if f != nil && f.Kind == scenario.RackLoss && len(g.Zones) == 0 { // The consumers survive the zone.
		return nil
	}
	if f == nil || !p.coincidesWithLag(f) || p.consumerCountBeforeLag <= p.partitionCount || f.Target.Kind == scenario.TargetGroupMember && f.Target.Node == 0 {
		return nil
	}
	why := fmt.Sprintf("after %s, the fetched records stayed locked for %s. Meanwhile, their partition could deliver only %s more",
		describeFaultWithTime(fc.spec, f), format.Duration(min(f.Duration, g.Config.Share.LockDuration)), format.Int(int64(g.Config.Share.MaxRecordLocks)))
	return newShareExplanation(g, failureModeWindowFull, why, suggestShorterLocks(fc), suggestLargerShareWindow(fc))
}

// blameOnlyConsumer explains a lag after the failure of a consumer that shares its partitions with no other.
func (p *lagPeak) blameOnlyConsumer() *Explanation {
	g, fc := p.group, newFixContext(p.runDiagnoser.spec, p.group)
	f := p.findFaultOn(g, scenario.ConsumerCrash, scenario.ConsumerPause)
	if f == nil || !p.coincidesWithLag(f) || p.consumerCountBeforeLag > p.partitionCount || f.Target.Node == 0 {
		return nil
	}
	why := fmt.Sprintf("after %s, its partitions had no other consumer. They are reassigned only after share.session.timeout.ms (%s)", describeFaultWithTime(fc.spec, f), format.Duration(g.Config.SessionTimeout))
	return &Explanation{FailureMode: "silent member", RootCause: why, Fixes: suggestMoreGroupMembers(fc)}
}

// blameShareState explains a lag that outlasts the write stall of a broker that went down.
func (p *lagPeak) blameShareState() *Explanation {
	const margin = 3 * time.Second // A consumer group resumes within about this time after the producers.
	fc, stops := newFixContext(p.runDiagnoser.spec, p.group), []scenario.FaultKind{scenario.BrokerCrash, scenario.BrokerPause, scenario.MachineLoss, scenario.RackLoss}
	for _, f := range p.brokerFaults() {
		if slices.Contains(stops, f.Kind) && p.coincidesWithLag(f) && p.peakLag > p.metricDuration(MetricStall)+margin {
			why := fmt.Sprintf("after %s, %s waited for the failover of its partitions or of __share_group_state, which stores its acknowledgements", describeFaultWithTime(fc.spec, f), p.group.Name)
			return newShareExplanation(p.group, failureModeShareState, why, suggestShorterBrokerSession(fc))
		}
	}
	return nil
}
