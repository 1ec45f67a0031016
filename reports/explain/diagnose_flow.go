package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// diagnoseFlowModel explains a metric of a flow model run. An event log exists only for broker
// incidents, which are simulated separately on a scaled-down cluster. All other causes are inferred
// from the scenario and the run's metrics.
func (rd *runDiagnoser) diagnoseFlowModel(metric string) *Explanation {
	switch metric {
	case MetricLag:
		return rd.explainFlowLag()
	case MetricDuplicatedConsumed:
		return rd.explainReprocessedRecords()
	case UnansweredRequestMetrics()[0], UnansweredRequestMetrics()[1], MetricOpenRequests:
		title, why := explainUnansweredRequestsInFlowModel(rd.results, rd.spec)
		if why == "" {
			return rd.unknownExplanation(metric, "the result has no time series of requests")
		}
		return &Explanation{Title: title, FailureMode: "unanswered requests", RootCause: why + rd.describeThrottledService()}
	case eventlog.LostToRetention.MetricName():
		return rd.explanationForFailureMode(metric, "retention")
	case eventlog.LostToClientCrash.MetricName():
		return rd.explainFlowProducerCrash(metric)
	case eventlog.LostSkipped.MetricName():
		return rd.explainSkippedRecords()
	case eventlog.LostUnconfirmed.MetricName():
		if explanation := rd.blameOversizedRecords(metric); explanation != nil {
			return explanation
		}
		return rd.explainFailoverLossOrDuplicates(metric)
	case eventlog.LostAcked.MetricName():
		return rd.explainLostAckedRecords()
	case MetricDuplicatedProduced:
		return rd.explainFailoverLossOrDuplicates(metric)
	}
	return rd.explainFailedWrites(metric)
}

// explanationForFailureMode returns an explanation that has no timeline and uses the standard root
// cause text of the given failure mode.
func (rd *runDiagnoser) explanationForFailureMode(metric, failureMode string) *Explanation {
	return &Explanation{Title: rd.titleForMetric(metric), FailureMode: failureMode, RootCause: describeFailureMode(failureMode)}
}

// explainFailoverLossOrDuplicates explains records that a leader change lost or duplicated. The
// flow model estimates their number from many separately simulated incidents, so the single
// incident that is replayed may contain no such record.
func (rd *runDiagnoser) explainFailoverLossOrDuplicates(metric string) *Explanation {
	if explanation := rd.diagnoseFromMetrics(metric); explanation != nil {
		return explanation
	}
	explanation := rd.explainFromEvents(metric)
	if explanation == nil {
		explanation = rd.explainEstimatedLossOrDuplicates(metric)
	}
	if at, full := rd.diskFullAt(); full && explanation.HasCause() && (len(rd.brokerFaults()) == 0 || explanation.startsWithFullDisk()) {
		explanation.RootCause = describeFullDisk(rd.spec, at) + ". Then " + explanation.RootCause
	}
	return explanation
}

// explainEstimatedLossOrDuplicates explains losses or duplicates that the flow model estimated
// statistically but that do not appear in the replayed event log.
func (rd *runDiagnoser) explainEstimatedLossOrDuplicates(metric string) *Explanation {
	var explanation *Explanation
	switch p := rd.producerWithLargestMetric(metric); {
	case metric == MetricDuplicatedProduced:
		explanation = rd.explanationForFailureMode(metric, "sent again")
	case metric == eventlog.LostUnconfirmed.MetricName():
		explanation = rd.explanationForFailureMode(metric, "never arrived")
	case rd.metricValue(metricname.ElectionsUnclean) > 0:
		explanation = rd.explanationForFailureMode(metric, "unclean election")
	case p != nil && p.Config.Acks == scenario.AcksLeader:
		explanation = rd.explanationForFailureMode(metric, "crash tail")
		explanation.RootCause = "with acks=1, the leader was replaced before its followers had the records"
	default:
		explanation = rd.unknownExplanation(metric, "the sampled incident lost no acknowledged record; try --plane batch on a few minutes around the fault")
	}
	explanation.Title += " At this load, kafkasim does not track individual records, so it cannot show their timeline."
	return explanation
}

// explainFailedWrites explains a stall, or records that producers dropped or failed to deliver.
func (rd *runDiagnoser) explainFailedWrites(metric string) *Explanation {
	if explanation := cmp.Or(rd.explainRejectedWrites(metric), rd.blameRemotePublishing(metric), rd.diagnoseFromMetrics(metric), rd.explainThrottledWrites(metric), rd.blameDegradation(metric), rd.blameBrokerOverload(metric), rd.blameReReplication(metric)); explanation != nil {
		return explanation
	}
	if explanation := rd.explainFromEvents(metric); explanation != nil && metric != MetricStall {
		return explanation
	}
	if rd.metricDuration(MetricStall) >= MinReportedDelay { // Explain the longest produce stall instead, because the scaled-down replay rarely fills producer buffers.
		if explanation := rd.blameLongestStall(metric); explanation != nil {
			return explanation
		}
	}
	if why := rd.describeSaturatedBrokerResource(); why != "" {
		return &Explanation{Title: rd.titleForMetric(metric), FailureMode: failureModeLoad, RootCause: why}
	}
	return rd.unknownExplanation(metric, "no broker incident, quota or full disk accounts for it")
}

// blameLongestStall attributes a metric to the run's longest produce stall. Only one broker
// incident is replayed. If a different injected fault caused the longest stall, the explanation
// names that fault and has no timeline.
func (rd *runDiagnoser) blameLongestStall(metric string) *Explanation {
	explanation, stall, faults := rd.explainFromEvents(MetricStall), rd.metricDuration(MetricStall), rd.brokerFaults()
	if explanation == nil || len(faults) > 1 && 2*explanation.stallOrLagDuration < stall {
		if f := rd.lastFaultBeforeAckRateDrop(faults); f != nil && (explanation == nil || f != faults[0]) {
			return &Explanation{
				Title: rd.titleForMetric(metric), FailureMode: "fault", Facts: result.CauseFacts{Form: result.NamesStall},
				RootCause: fmt.Sprintf("writes stalled for up to %s after %s", format.RoundedDuration(stall), describeFaultWithTime(rd.spec, f)),
			}
		}
	}
	if explanation != nil && metric != MetricStall {
		explanation.Title = "The records were lost while writes stalled. " + explanation.Title
	}
	return explanation
}

// brokerFaults returns the scenario's broker faults in chronological order.
func (rd *runDiagnoser) brokerFaults() (faults []*scenario.Fault) {
	for i := range rd.spec.Faults {
		if f := &rd.spec.Faults[i]; rd.disruptsBrokers(f) {
			faults = append(faults, f)
		}
	}
	slices.SortStableFunc(faults, func(a, b *scenario.Fault) int { return cmp.Compare(a.At, b.At) })
	return faults
}

func targetsBrokers(f *scenario.Fault) bool {
	return f.Kind.Traits().Scope == scenario.AffectsBrokers && f.Target.Kind != scenario.TargetGroupMember && f.Target.Kind != scenario.TargetClients
}

// lastFaultBeforeAckRateDrop finds the time at which the acknowledgement rate was furthest below
// the rate of generated records. It returns the last injected fault up to that time, or nil.
func (rd *runDiagnoser) lastFaultBeforeAckRateDrop(faults []*scenario.Fault) (last *scenario.Fault) {
	shortfall := rd.unackedRateSeries()
	if len(shortfall) == 0 || slices.ContainsFunc(faults, func(f *scenario.Fault) bool { return f.Process != nil }) {
		return nil
	}
	if len(faults) == 1 {
		return faults[0]
	}
	if slices.Max(shortfall) < 1e-3 { // Blame no fault if the stalls were too short to appear in the time series.
		return nil
	}
	at := rd.results.Grid.At(slices.Index(shortfall, slices.Max(shortfall)))
	for _, f := range faults {
		if f.At <= at {
			last = f
		}
	}
	return last
}

// unackedRateSeries returns, for each point of the result's time series, the rate of generated
// records minus the rate of acknowledged records.
func (rd *runDiagnoser) unackedRateSeries() []float64 {
	generated, found := rd.results.SeriesByName(metricname.RecordsGenerated)
	acked, alsoFound := rd.results.SeriesByName(metricname.RecordsAcked)
	if !found || !alsoFound {
		return nil
	}
	missing := make([]float64, min(len(generated.Mean), len(acked.Mean)))
	for k := range missing {
		if d := generated.Mean[k] - acked.Mean[k]; d == d {
			missing[k] = d
		}
	}
	return missing
}

// describeFault describes a fault, as in "broker 1 was killed".
func describeFault(spec *scenario.Spec, f *scenario.Fault) string {
	return result.NewFault(spec, f).Describe()
}

// conjunctionFor returns the word that introduces the description of a fault. Operations are described
// by a noun phrase, such as "a rolling restart of all brokers", and other faults by a clause.
func conjunctionFor(f *scenario.Fault) string {
	if slices.Contains([]scenario.FaultKind{scenario.RollingRestart, scenario.Reassign, scenario.AddBrokers, scenario.RemoveBroker}, f.Kind) {
		return "during"
	}
	return "when"
}

// describeFaultWithTime describes a fault and its time.
func describeFaultWithTime(spec *scenario.Spec, f *scenario.Fault) string {
	return describeFault(spec, f) + " at " + formatTimeInRun(spec, f.At)
}

// explainRejectedWrites explains records that fail without any outage: their transaction times out, or they are too large.
func (rd *runDiagnoser) explainRejectedWrites(metric string) *Explanation {
	if metric != eventlog.LostExpired.MetricName() {
		return nil
	}
	if why := describeTransactionTimeouts(rd.spec); why != "" {
		return &Explanation{Title: "Transactions time out before they are committed.", FailureMode: failureModeTransactionTimeout, RootCause: why}
	}
	return rd.blameOversizedRecords(metric)
}

// explainThrottledWrites attributes failed writes to a quota if brokers throttled the producer for
// longer than the run's longest produce stall. It returns nil otherwise.
func (rd *runDiagnoser) explainThrottledWrites(metric string) *Explanation {
	p := cmp.Or(rd.producerWithLargestMetric(metric), rd.producerWithLargestMetric(metricname.ThrottledTime))
	if p == nil {
		return nil
	}
	throttledTime := rd.metricDuration(metricname.ThrottledTime + metricname.OfProducer(p.Name))
	if throttledTime == 0 || throttledTime < rd.metricDuration(MetricStall) || metric == MetricStall && len(rd.brokerFaults()) > 0 {
		return nil
	}
	q := &p.Config.Quota
	return &Explanation{Title: rd.titleForMetric(metric), FailureMode: failureModeQuota, RootCause: describeThrottling("producer "+p.Name, q), Fixes: suggestDoubledQuota(q)}
}

// blameReReplication attributes slow writes to re-replication if their latency was much longer than
// any failover stall. The flow model counts that delay in produce.latency, not in produce.stall.
func (rd *runDiagnoser) blameReReplication(metric string) *Explanation {
	cause, latency := rd.describeReReplicationCause(), rd.metricDuration(metricname.ProduceLatency)
	if metric != MetricStall || cause == "" {
		return nil
	}
	explanation := &Explanation{
		Title: fmt.Sprintf("Acknowledgements took up to %s.", format.RoundedDuration(latency)), FailureMode: failureModeReReplication,
		RootCause: fmt.Sprintf("live records waited behind re-replication traffic after %s, which raised produce latency to %s", cause, format.RoundedDuration(latency)),
	}
	explanation.Rules = []KafkaRule{sharedReplicaFetcherRule()}
	return explanation
}

// describeReReplicationCause describes the event after which re-replication delayed writes for much
// longer than any failover stall. It returns "" if there is none.
func (rd *runDiagnoser) describeReReplicationCause() string {
	faults := rd.brokerFaults()
	if len(faults) == 0 || rd.metricDuration(metricname.ProduceLatency) < 2*rd.metricDuration(MetricStall) ||
		rd.metricValue(metricname.ThrottledTime) > 0 {
		return ""
	}
	f := faults[max(0, slices.IndexFunc(faults, copiesWholeReplicas))]
	switch {
	case f.Process != nil:
		return ""
	case copiesWholeReplicas(f):
		return describeFaultWithTime(rd.spec, f)
	case rd.metricValue(metricname.UnderReplicatedTime) == 0:
		return ""
	}
	return cmp.Or(rd.describeOperatorReplacement(f, scenario.Forever), describeFaultWithTime(rd.spec, f))
}

// describeOperatorReplacement describes the operator's last replacement of a broker between a fault,
// which may be nil, and the given time. It returns "" if there is none.
func (rd *runDiagnoser) describeOperatorReplacement(after *scenario.Fault, until time.Duration) (text string) {
	for _, e := range rd.results.Operator {
		if e.Facts.Step == operator.Replacement && e.At <= until && (after == nil || e.At >= after.At) {
			text = fmt.Sprintf("the operator replaced broker %d at %s", e.Facts.ReplacedBroker, formatTimeInRun(rd.spec, e.At))
		}
	}
	return text
}

// copiesWholeReplicas reports whether a fault makes brokers copy whole replicas.
func copiesWholeReplicas(f *scenario.Fault) bool { return f.Move != nil || f.Kind == scenario.DiskLoss }

// explainSkippedRecords explains records that a group never processed.
func (rd *runDiagnoser) explainSkippedRecords() *Explanation {
	metric, topic := eventlog.LostSkipped.MetricName(), rd.topicWithLargestMetric(eventlog.LostSkipped.MetricName())
	if explanation := rd.blameOffsetReset(metric, topic); explanation != nil {
		return explanation
	}
	for i := range rd.spec.Groups {
		g := &rd.spec.Groups[i]
		reads := topic == nil || slices.ContainsFunc(g.Topics, func(t int) bool { return &rd.spec.Topics[t] == topic })
		if explanation := rd.explainSkippedFailures(metric, g); reads && explanation != nil {
			return explanation
		}
		if reads && g.StoresOffsetsBeforeProcessing() && rd.metricValue(metricname.Rebalances+metricname.OfGroup(g.Name)) > 0 {
			return &Explanation{Title: rd.titleForMetric(metric), FailureMode: failureModeOffsetStore, RootCause: offsetStoreCause}
		}
		if reads && g.Commit == scenario.CommitBeforeProcessing &&
			rd.metricValue(metricname.Rebalances+metricname.OfGroup(g.Name)) > 0 {
			return rd.explanationForFailureMode(metric, "committed before it was processed")
		}
	}
	return cmp.Or(rd.explainFromEvents(metric), rd.unknownExplanation(metric, "no group lost a consumer that commits before processing"))
}

// explainReprocessedRecords explains records that a group processed twice. In the flow model that happens only when a partition
// changes its owner.
func (rd *runDiagnoser) explainReprocessedRecords() *Explanation {
	g := rd.groupWithLargestMetric(MetricDuplicatedConsumed)
	if g == nil {
		return rd.unknownExplanation(MetricDuplicatedConsumed, "the result does not show which group processed them")
	}
	if explanation := rd.blameGroupSwitchForDuplicates(g); explanation != nil {
		return explanation
	}
	rebalances, triggers := int(rd.metricValue(metricname.Rebalances+metricname.OfGroup(g.Name))), rd.rebalanceTriggers(g)
	if rebalances == 0 && len(triggers) == 0 {
		return rd.unknownExplanation(MetricDuplicatedConsumed, g.Name+" did not rebalance, and none of its consumers failed")
	}
	explanation := &Explanation{
		Title: fmt.Sprintf("Group %s processed %s twice, with %s.", g.Name,
			format.Count(int64(rd.metricValue(MetricDuplicatedConsumed+metricname.OfGroup(g.Name))), "record"),
			format.Count(rebalances, "rebalance")),
		FailureMode: "redelivered", Group: g.Name,
		RootCause: "group " + g.Name + " rebalanced, and the new owners of its partitions resumed at the last committed offset",
	}
	if len(triggers) > 0 {
		explanation.RootCause = "after " + strings.Join(triggers, " and ") + ", " + explanation.RootCause
	}
	explanation.Rules = []KafkaRule{{
		"The new owner of a partition resumes at the group's committed offset, so it reprocesses everything since that commit.",
		"clients/.../consumer/internals/ConsumerCoordinator.java",
	}}
	if g.Protocol == scenario.Cooperative && !slices.ContainsFunc(rd.spec.Faults, func(f scenario.Fault) bool { return rd.killsConsumer(&f, g) }) {
		explanation.RootCause += ". " + cooperativeDuplicatesCause
		explanation.Rules, explanation.Fixes = append(explanation.Rules, cooperativeRebalanceRule()), suggestEagerRebalancing(newFixContext(rd.spec, g))
	}
	return explanation
}

// rebalanceTriggers returns one clause for each reason why a group rebalanced.
func (rd *runDiagnoser) rebalanceTriggers(g *scenario.Group) (triggers []string) {
	if slices.ContainsFunc(rd.results.Decisions, func(d result.Decision) bool { return d.Group == g.Name && d.From != d.To }) {
		triggers = append(triggers, "the autoscaler resized the group")
	}
	for i := range rd.spec.Faults {
		f := &rd.spec.Faults[i]
		slowPoll := f.Kind == scenario.SlowDownstream && exceedsPollInterval(g, f.Factor)
		if f.Process == nil && rd.targetsGroup(f, g) && (f.Kind != scenario.SlowDownstream || slowPoll) {
			triggers = append(triggers, describeFaultWithTime(rd.spec, f))
			break
		}
	}
	if exceedsPollInterval(g, 1) {
		triggers = append(triggers, "a full poll takes longer than max.poll.interval.ms")
	}
	return triggers
}

// exceedsPollInterval reports whether a Java consumer exceeds max.poll.interval.ms on a full poll
// when its processing is slowed down by factor.
func exceedsPollInterval(g *scenario.Group, factor float64) bool {
	c := &g.Config
	return g.Client != scenario.FranzGo && c.MaxPollInterval > 0 && factor*float64(c.MaxPollRecords)/consumerThroughput(g) > c.MaxPollInterval.Seconds()
}

// targetsGroup reports whether a fault is aimed at consumers of a group.
func (rd *runDiagnoser) targetsGroup(f *scenario.Fault, g *scenario.Group) bool {
	if f.Kind == scenario.AddPartitions {
		return slices.Contains(g.Topics, f.Topic)
	}
	if f.Kind == scenario.RackLoss || zones.LosesRegion(rd.spec, f, g.Location) {
		return zones.StopsGroup(rd.spec, f, g)
	}
	if f.Target.Kind == scenario.TargetGroupMember || f.Kind == scenario.NodeLoss {
		return rd.spec.Groups[f.Target.Group].Name == g.Name
	}
	return f.Target.IncludesAllClientsOf(g.Cluster) && f.Kind != scenario.ProducerCrash
}

// killsConsumer reports whether a fault removes a consumer from a group without a final commit.
func (rd *runDiagnoser) killsConsumer(f *scenario.Fault, g *scenario.Group) bool {
	return rd.targetsGroup(f, g) && (f.Kind == scenario.ConsumerCrash || f.Kind == scenario.ConsumerPause || f.Kind == scenario.ConsumerHang || f.Kind == scenario.NodeLoss || zones.StopsGroup(rd.spec, f, g))
}
