package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// diagnoseFlow explains a metric of the flow model. Only broker incidents have events, and they are simulated on a
// small copy of the cluster. Everything else is concluded from the scenario and the run's metrics.
func (e *runEvidence) diagnoseFlow(metric string) *Explanation {
	switch metric {
	case MetricLag:
		return e.explainFlowLag()
	case MetricDuplicatedConsumed:
		return e.explainReprocessedRecords()
	case UnansweredMetrics()[0], UnansweredMetrics()[1], MetricOpenRequests:
		title, why := explainUnansweredInFlow(e.set, e.spec)
		if why == "" {
			return e.unknownExplanation(metric, "the result has no time series of requests")
		}
		return &Explanation{Title: title, Class: "unanswered requests", RootCause: why}
	case eventlog.LostRetention.Metric():
		return e.explanationForClass(metric, "retention")
	case eventlog.LostSkipped.Metric():
		return e.explainSkippedRecords()
	case eventlog.LostAcked.Metric(), eventlog.LostUnconfirmed.Metric(), MetricDuplicatedProduced:
		return e.explainFailoverEffect(metric)
	}
	return e.explainFailedWrites(metric)
}

// explanationForClass returns an explanation without steps, whose root cause is the standard
// description of class.
func (e *runEvidence) explanationForClass(metric, class string) *Explanation {
	return &Explanation{Title: e.title(metric), Class: class, RootCause: describeClass(class)}
}

// explainFailoverEffect explains records that a change of leader lost or duplicated. The flow model estimates them from
// many sampled incidents, so the one that is replayed may have none.
func (e *runEvidence) explainFailoverEffect(metric string) *Explanation {
	if explanation := e.diagnoseFromMetrics(metric); explanation != nil {
		return explanation
	}
	explanation := e.explainFromEvents(metric)
	if explanation == nil {
		explanation = e.explainEstimate(metric)
	}
	if at, full := e.diskFullAt(); full && len(e.brokerFaults()) == 0 && explanation.Class != classUnknown {
		explanation.RootCause = describeFullDisk(e.spec, at) + "; " + explanation.RootCause
	}
	return explanation
}

// explainEstimate explains a loss or duplicate that the replayed incident does not contain.
func (e *runEvidence) explainEstimate(metric string) *Explanation {
	var explanation *Explanation
	switch p := e.worstProducer(metric); {
	case metric == MetricDuplicatedProduced:
		explanation = e.explanationForClass(metric, "sent again")
	case metric == eventlog.LostUnconfirmed.Metric():
		explanation = e.explanationForClass(metric, "never arrived")
	case e.metricValue("elections.unclean") > 0:
		explanation = e.explanationForClass(metric, "unclean election")
	case p != nil && p.Config.Acks == scenario.AcksLeader:
		explanation = e.explanationForClass(metric, "crash tail")
		explanation.RootCause = "with acks=1, the leader was replaced before its followers had the records"
	default:
		explanation = e.unknownExplanation(metric, "the sampled incident lost no acknowledged record; try --plane batch on a few minutes around the fault")
	}
	explanation.Title += " This is a statistical estimate, so there is no trace of it."
	return explanation
}

// explainFailedWrites explains a stall, or records that producers dropped or failed to deliver.
func (e *runEvidence) explainFailedWrites(metric string) *Explanation {
	if explanation := cmp.Or(e.explainRejectedWrites(metric), e.diagnoseFromMetrics(metric), e.explainThrottledWrites(metric), e.blameReReplication(metric)); explanation != nil {
		return explanation
	}
	if explanation := e.explainFromEvents(metric); explanation != nil && metric != MetricStall {
		return explanation
	}
	if e.metricDuration(MetricStall) >= MinReportedDelay { // the scaled-down cluster rarely fills its buffers, but it does show the stall
		if explanation := e.blameLongestStall(metric); explanation != nil {
			return explanation
		}
	}
	if why := e.describeSaturation(); why != "" {
		return &Explanation{Title: e.title(metric), Class: classLoad, RootCause: why}
	}
	return e.unknownExplanation(metric, "no broker incident, quota or full disk accounts for it")
}

// blameLongestStall explains a metric by the run's longest stall. If the replayed incident is not the one that caused
// that stall, it names the fault that did.
func (e *runEvidence) blameLongestStall(metric string) *Explanation {
	explanation, stall, faults := e.explainFromEvents(MetricStall), e.metricDuration(MetricStall), e.brokerFaults()
	if explanation == nil || len(faults) > 1 && 2*explanation.delay < stall {
		if f := e.faultBeforeShortfall(faults); f != nil && (explanation == nil || f != faults[0]) {
			return &Explanation{
				Title: e.title(metric), Class: "fault",
				RootCause: fmt.Sprintf("writes stalled for up to %s after %s", formatRoundedDuration(stall), describeFaultWithTime(e.spec, f)),
			}
		}
	}
	if explanation != nil && metric != MetricStall {
		explanation.Title = "The records were lost while writes stalled. " + explanation.Title
	}
	return explanation
}

// brokerFaults returns the scenario's broker faults in chronological order.
func (e *runEvidence) brokerFaults() (faults []*scenario.Fault) {
	for i := range e.spec.Faults {
		if f := &e.spec.Faults[i]; targetsBrokers(f) {
			faults = append(faults, f)
		}
	}
	slices.SortStableFunc(faults, func(a, b *scenario.Fault) int { return cmp.Compare(a.At, b.At) })
	return faults
}

func targetsBrokers(f *scenario.Fault) bool {
	return f.Kind.Traits().Scope == scenario.AffectsBrokers && f.Target.Kind != scenario.TargetMember && f.Target.Kind != scenario.TargetClients
}

// faultBeforeShortfall returns the last fault before the acknowledgement rate was furthest below
// the offered rate, or nil.
func (e *runEvidence) faultBeforeShortfall(faults []*scenario.Fault) (last *scenario.Fault) {
	shortfall := e.ackShortfall()
	if len(shortfall) == 0 || slices.ContainsFunc(faults, func(f *scenario.Fault) bool { return f.Process != nil }) {
		return nil
	}
	if len(faults) == 1 {
		return faults[0]
	}
	if slices.Max(shortfall) < 1e-3 { // every stall fell between two samples
		return nil
	}
	at := e.set.Grid.At(slices.Index(shortfall, slices.Max(shortfall)))
	for _, f := range faults {
		if f.At <= at {
			last = f
		}
	}
	return last
}

// ackShortfall returns the rate of generated minus acknowledged records at each point of the time
// series.
func (e *runEvidence) ackShortfall() []float64 {
	generated, found := e.set.SeriesByName("records.generated")
	acked, alsoFound := e.set.SeriesByName("records.acked")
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
	return (&result.Fault{Words: spec.DescribeFault(f)}).Describe()
}

// describeFaultWithTime describes a fault and its time.
func describeFaultWithTime(spec *scenario.Spec, f *scenario.Fault) string {
	return describeFault(spec, f) + " at " + formatDuration(f.At)
}

// explainRejectedWrites explains records that fail without any outage: their transaction times out, or they are too large.
func (e *runEvidence) explainRejectedWrites(metric string) *Explanation {
	if metric != eventlog.LostExpired.Metric() {
		return nil
	}
	if why := describeTransactionTimeouts(e.spec); why != "" {
		return &Explanation{Title: "Transactions time out before they are committed.", Class: classTransactionTimeout, RootCause: why}
	}
	p := e.worstProducer(metric)
	if p == nil {
		return nil
	}
	topic, label := &e.spec.Topics[p.Topic], "{producer="+p.Name+"}"
	setting, limit := "max.request.size", p.Config.MaxRequestSize
	if float64(topic.Config.MaxMessageBytes) < float64(limit)*p.Config.CompressionRatio {
		setting, limit = "max.message.bytes of topic "+topic.Name, topic.Config.MaxMessageBytes
	}
	if 2*guarantee.OversizeShare(p, limit)*e.metricValue("records.generated"+label) < e.metricValue(metric+label) {
		return nil
	}
	return &Explanation{
		Title: e.title(metric), Class: "too large",
		RootCause: fmt.Sprintf("producer %s sends records that are larger than %s (%s)", p.Name, setting, formatBytes(int64(limit))),
	}
}

// explainThrottledWrites explains failed writes of a producer that was throttled for longer than
// any stall.
func (e *runEvidence) explainThrottledWrites(metric string) *Explanation {
	p := cmp.Or(e.worstProducer(metric), e.worstProducer("throttled.time"))
	if p == nil {
		return nil
	}
	throttledTime := e.metricDuration("throttled.time{producer=" + p.Name + "}")
	if throttledTime == 0 || throttledTime < e.metricDuration(MetricStall) || metric == MetricStall && len(e.brokerFaults()) > 0 {
		return nil
	}
	q := &p.Config.Quota
	return &Explanation{Title: e.title(metric), Class: classQuota, RootCause: describeThrottling("producer "+p.Name, q), Fixes: suggestDoubledQuota(q)}
}

// blameReReplication attributes slow writes to re-replication if their latency was much longer than
// any failover stall. The flow model counts that delay in produce.latency, not in produce.stall.
func (e *runEvidence) blameReReplication(metric string) *Explanation {
	faults, latency := e.brokerFaults(), e.metricDuration("produce.latency")
	if metric != MetricStall || len(faults) == 0 || latency < 2*e.metricDuration(MetricStall) || e.metricValue("throttled.time") > 0 {
		return nil
	}
	f := faults[max(0, slices.IndexFunc(faults, movesData))]
	if f.Process != nil || !movesData(f) && e.metricValue("under_replicated.time") == 0 {
		return nil
	}
	explanation := &Explanation{
		Title: fmt.Sprintf("Acknowledgements took up to %s.", formatRoundedDuration(latency)), Class: classReReplication,
		RootCause: fmt.Sprintf("live records waited up to %s behind re-replication traffic after %s", formatRoundedDuration(latency), describeFaultWithTime(e.spec, f)),
	}
	explanation.Rules = []Rule{sharedFetcherRule()}
	return explanation
}

// movesData reports whether a fault makes brokers copy whole replicas.
func movesData(f *scenario.Fault) bool { return f.Move != nil || f.Kind == scenario.DiskLoss }

// explainSkippedRecords explains records that a group never processed.
func (e *runEvidence) explainSkippedRecords() *Explanation {
	metric, topic := eventlog.LostSkipped.Metric(), e.worstTopic(eventlog.LostSkipped.Metric())
	for i := range e.spec.Groups {
		g := &e.spec.Groups[i]
		reads := topic == nil || slices.ContainsFunc(g.Topics, func(t int) bool { return &e.spec.Topics[t] == topic })
		if reads && g.Commit == scenario.CommitBeforeProcessing && e.metricValue("rebalances{group="+g.Name+"}") > 0 {
			return e.explanationForClass(metric, "committed before it was processed")
		}
	}
	return cmp.Or(e.explainFromEvents(metric), e.unknownExplanation(metric, "no group lost a consumer that commits before processing"))
}

// explainReprocessedRecords explains records that a group processed twice. In the flow model that happens only when a partition
// changes its owner.
func (e *runEvidence) explainReprocessedRecords() *Explanation {
	g := e.worstGroup(MetricDuplicatedConsumed)
	if g == nil {
		return e.unknownExplanation(MetricDuplicatedConsumed, "the result does not show which group processed them")
	}
	rebalances, triggers := int(e.metricValue("rebalances{group="+g.Name+"}")), e.rebalanceTriggers(g)
	if rebalances == 0 && len(triggers) == 0 {
		return e.unknownExplanation(MetricDuplicatedConsumed, g.Name+" did not rebalance, and none of its consumers failed")
	}
	explanation := &Explanation{
		Title: fmt.Sprintf("Group %s processed %s twice, with %s.", g.Name, pluralize(int64(e.metricValue(MetricDuplicatedConsumed+"{group="+g.Name+"}")), "record"), pluralize(rebalances, "rebalance")),
		Class: "redelivered", Group: g.Name,
		RootCause: "rebalances moved partitions of " + g.Name + " to consumers that resumed at the last committed offset",
	}
	if len(triggers) > 0 {
		explanation.RootCause = strings.Join(triggers, " and ") + ", and " + explanation.RootCause
	}
	explanation.Rules = []Rule{{
		"The new owner of a partition resumes at the group's committed offset, so it processes again everything since that commit.",
		"clients/.../consumer/internals/ConsumerCoordinator.java",
	}}
	if g.Protocol == scenario.Cooperative && !slices.ContainsFunc(e.spec.Faults, func(f scenario.Fault) bool { return e.killsConsumer(&f, g) }) {
		explanation.RootCause += "; " + cooperativeDuplicatesCause
		explanation.Rules, explanation.Fixes = append(explanation.Rules, cooperativeRule()), suggestEagerRebalancing(newFixContext(e.spec, g))
	}
	return explanation
}

// rebalanceTriggers returns one clause for each reason why a group rebalanced.
func (e *runEvidence) rebalanceTriggers(g *scenario.Group) (triggers []string) {
	if slices.ContainsFunc(e.set.Decisions, func(d result.Decision) bool { return d.Group == g.Name && d.From != d.To }) {
		triggers = append(triggers, "the autoscaler resized the group")
	}
	for i := range e.spec.Faults {
		f := &e.spec.Faults[i]
		slowPoll := f.Kind == scenario.SlowDownstream && exceedsPollInterval(g, f.Factor)
		if f.Process == nil && e.targetsGroup(f, g) && (f.Kind != scenario.SlowDownstream || slowPoll) {
			triggers = append(triggers, describeFaultWithTime(e.spec, f))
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
	return g.Client == scenario.Java && c.MaxPollInterval > 0 && factor*float64(c.MaxPollRecords)/consumerThroughput(g) > c.MaxPollInterval.Seconds()
}

// targetsGroup reports whether a fault is aimed at consumers of a group.
func (e *runEvidence) targetsGroup(f *scenario.Fault, g *scenario.Group) bool {
	if f.Target.Kind == scenario.TargetMember || f.Kind == scenario.NodeLoss {
		return e.spec.Groups[f.Target.Group].Name == g.Name
	}
	return f.Target.IncludesAllClientsOf(g.Cluster) && f.Kind != scenario.ProducerCrash
}

// killsConsumer reports whether a fault removes a consumer from a group without a final commit.
func (e *runEvidence) killsConsumer(f *scenario.Fault, g *scenario.Group) bool {
	return e.targetsGroup(f, g) && (f.Kind == scenario.ConsumerCrash || f.Kind == scenario.ConsumerPause || f.Kind == scenario.NodeLoss)
}
