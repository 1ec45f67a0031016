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
func (e *evidence) diagnoseFlow(metric string) *Telling {
	switch metric {
	case Lag:
		return e.flowLag()
	case DuplicatedConsumed:
		return e.reprocessed()
	case Unanswered()[0], Unanswered()[1], Open:
		title, why := unansweredInDay(e.set, e.spec)
		if why == "" {
			return e.unknown(metric, "the result has no time series of requests")
		}
		return &Telling{Title: title, Class: "unanswered requests", Why: why}
	case eventlog.LostRetention.Metric():
		return e.ofClass(metric, "retention")
	case eventlog.LostSkipped.Metric():
		return e.skipped()
	case eventlog.LostAcked.Metric(), eventlog.LostUnconfirmed.Metric(), DuplicatedProduced:
		return e.afterFailover(metric)
	}
	return e.failedWrites(metric)
}

// ofClass is an explanation without events whose class says all that is known.
func (e *evidence) ofClass(metric, class string) *Telling {
	return &Telling{Title: e.title(metric), Class: class, Why: why(class)}
}

// afterFailover explains records that a change of leader lost or duplicated. The flow model estimates them from
// many sampled incidents, so the one that is replayed may have none.
func (e *evidence) afterFailover(metric string) *Telling {
	if told := e.fromMetrics(metric); told != nil {
		return told
	}
	told := e.tell(metric)
	if told == nil {
		told = e.estimated(metric)
	}
	if at, full := e.diskFullAt(); full && len(e.brokerFaults()) == 0 && told.Class != classUnknown {
		told.Why = diskFullWords(e.spec, at) + "; " + told.Why
	}
	return told
}

// estimated explains a loss or duplicate that the replayed incident does not contain.
func (e *evidence) estimated(metric string) *Telling {
	var told *Telling
	switch p := e.worstProducer(metric); {
	case metric == DuplicatedProduced:
		told = e.ofClass(metric, "sent again")
	case metric == eventlog.LostUnconfirmed.Metric():
		told = e.ofClass(metric, "never arrived")
	case e.value("elections.unclean") > 0:
		told = e.ofClass(metric, "unclean election")
	case p != nil && p.Config.Acks == scenario.AcksLeader:
		told = e.ofClass(metric, "crash tail")
		told.Why = "with acks=1, the leader was replaced before its followers had the records"
	default:
		told = e.unknown(metric, "the sampled incident lost no acknowledged record; try --plane batch on a few minutes around the fault")
	}
	told.Title += " This is a statistical estimate, so there is no trace of it."
	return told
}

// failedWrites explains a stall, or records that producers dropped or gave up.
func (e *evidence) failedWrites(metric string) *Telling {
	if told := cmp.Or(e.rejected(metric), e.fromMetrics(metric), e.throttledWrites(metric), e.behindReplication(metric)); told != nil {
		return told
	}
	if told := e.tell(metric); told != nil && metric != Stall {
		return told
	}
	if e.duration(Stall) >= WorthTelling { // the small copy's buffers rarely fill, but it has the stall that fills them
		if told := e.longestStall(metric); told != nil {
			return told
		}
	}
	if why := e.saturation(); why != "" {
		return &Telling{Title: e.title(metric), Class: classLoad, Why: why}
	}
	return e.unknown(metric, "no broker incident, quota or full disk accounts for it")
}

// longestStall explains a metric by the run's longest stall. If the replayed incident is not the one that caused
// that stall, it names the fault that did.
func (e *evidence) longestStall(metric string) *Telling {
	told, stall, faults := e.tell(Stall), e.duration(Stall), e.brokerFaults()
	if told == nil || len(faults) > 1 && 2*told.waited < stall {
		if f := e.faultBeforeShortfall(faults); f != nil && (told == nil || f != faults[0]) {
			return &Telling{
				Title: e.title(metric), Class: "fault",
				Why: fmt.Sprintf("writes stalled for up to %s after %s", roughly(stall), faultAt(e.spec, f)),
			}
		}
	}
	if told != nil && metric != Stall {
		told.Title = "The records were lost while writes stalled. " + told.Title
	}
	return told
}

// brokerFaults are the scenario's faults of brokers, in the order of time.
func (e *evidence) brokerFaults() (faults []*scenario.Fault) {
	for i := range e.spec.Faults {
		if f := &e.spec.Faults[i]; hitsBrokers(f) {
			faults = append(faults, f)
		}
	}
	slices.SortStableFunc(faults, func(a, b *scenario.Fault) int { return cmp.Compare(a.At, b.At) })
	return faults
}

func hitsBrokers(f *scenario.Fault) bool {
	return f.Kind.Traits().Hits == scenario.Brokers && f.Target.Kind != scenario.TargetMember && f.Target.Kind != scenario.TargetClients
}

// faultBeforeShortfall is the last fault before acknowledgements were furthest below the offered rate, or nil.
func (e *evidence) faultBeforeShortfall(faults []*scenario.Fault) (last *scenario.Fault) {
	shortfall := e.shortfall()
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

// shortfall is the rate of generated minus acknowledged records at each point of the time series.
func (e *evidence) shortfall() []float64 {
	generated, found := e.set.SeriesNamed("records.generated")
	acked, alsoFound := e.set.SeriesNamed("records.acked")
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

// faultWords describes a fault, as in "broker 1 was killed".
func faultWords(spec *scenario.Spec, f *scenario.Fault) string {
	return (&result.Fault{Words: spec.FaultWords(f)}).InWords()
}

// faultAt describes a fault and its time.
func faultAt(spec *scenario.Spec, f *scenario.Fault) string {
	return faultWords(spec, f) + " at " + span(f.At)
}

// rejected explains records that fail without any outage: their transaction times out, or they are too large.
func (e *evidence) rejected(metric string) *Telling {
	if metric != eventlog.LostExpired.Metric() {
		return nil
	}
	if why := whyTransactionsAbort(e.spec); why != "" {
		return &Telling{Title: "Transactions time out before they are committed.", Class: classTimedOut, Why: why}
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
	if 2*guarantee.OversizeShare(p, limit)*e.value("records.generated"+label) < e.value(metric+label) {
		return nil
	}
	return &Telling{
		Title: e.title(metric), Class: "too large",
		Why: fmt.Sprintf("producer %s sends records that are larger than %s (%s)", p.Name, setting, bytes(int64(limit))),
	}
}

// throttledWrites explains failed writes of a producer that a quota held back for longer than any stall.
func (e *evidence) throttledWrites(metric string) *Telling {
	p := cmp.Or(e.worstProducer(metric), e.worstProducer("throttled.time"))
	if p == nil {
		return nil
	}
	held := e.duration("throttled.time{producer=" + p.Name + "}")
	if held == 0 || held < e.duration(Stall) || metric == Stall && len(e.brokerFaults()) > 0 {
		return nil
	}
	q := &p.Config.Quota
	return &Telling{Title: e.title(metric), Class: classQuota, Why: throttledWords("producer "+p.Name, q), Cures: twiceTheQuota(q)}
}

// behindReplication explains slow writes by re-replication if they waited much longer than any failover stalled
// them. The flow model counts that wait in produce.latency, and not in produce.stall.
func (e *evidence) behindReplication(metric string) *Telling {
	faults, latency := e.brokerFaults(), e.duration("produce.latency")
	if metric != Stall || len(faults) == 0 || latency < 2*e.duration(Stall) || e.value("throttled.time") > 0 {
		return nil
	}
	f := faults[max(0, slices.IndexFunc(faults, movesData))]
	if f.Process != nil || !movesData(f) && e.value("under_replicated.time") == 0 {
		return nil
	}
	told := &Telling{
		Title: fmt.Sprintf("Acknowledgements took up to %s.", roughly(latency)), Class: classCopying,
		Why: fmt.Sprintf("live records waited up to %s behind re-replication traffic after %s", roughly(latency), faultAt(e.spec, f)),
	}
	told.Rules = []Rule{sharedFetcherRule()}
	return told
}

// movesData reports whether a fault makes brokers copy whole replicas.
func movesData(f *scenario.Fault) bool { return f.Move != nil || f.Kind == scenario.DiskLoss }

// skipped explains records that a group never processed.
func (e *evidence) skipped() *Telling {
	metric, topic := eventlog.LostSkipped.Metric(), e.worstTopic(eventlog.LostSkipped.Metric())
	for i := range e.spec.Groups {
		g := &e.spec.Groups[i]
		reads := topic == nil || slices.ContainsFunc(g.Topics, func(t int) bool { return &e.spec.Topics[t] == topic })
		if reads && g.Commit == scenario.CommitBeforeProcessing && e.value("rebalances{group="+g.Name+"}") > 0 {
			return e.ofClass(metric, "committed before it was processed")
		}
	}
	return cmp.Or(e.tell(metric), e.unknown(metric, "no group lost a consumer that commits before processing"))
}

// reprocessed explains records that a group processed twice. In the flow model that happens only when a partition
// changes its owner.
func (e *evidence) reprocessed() *Telling {
	g := e.worstGroup(DuplicatedConsumed)
	if g == nil {
		return e.unknown(DuplicatedConsumed, "the result does not show which group processed them")
	}
	rebalances, triggers := int(e.value("rebalances{group="+g.Name+"}")), e.rebalanceTriggers(g)
	if rebalances == 0 && len(triggers) == 0 {
		return e.unknown(DuplicatedConsumed, g.Name+" did not rebalance, and none of its consumers failed")
	}
	told := &Telling{
		Title: fmt.Sprintf("Group %s processed %s twice, with %s.", g.Name, many(int64(e.value(DuplicatedConsumed+"{group="+g.Name+"}")), "record"), many(rebalances, "rebalance")),
		Class: "redelivered", Group: g.Name,
		Why: "rebalances moved partitions of " + g.Name + " to consumers that resumed at the last committed offset",
	}
	if len(triggers) > 0 {
		told.Why = strings.Join(triggers, " and ") + ", and " + told.Why
	}
	told.Rules = []Rule{{
		"The new owner of a partition resumes at the group's committed offset, so it processes again everything since that commit.",
		"clients/.../consumer/internals/ConsumerCoordinator.java",
	}}
	if g.Protocol == scenario.Cooperative && !slices.ContainsFunc(e.spec.Faults, func(f scenario.Fault) bool { return e.killsConsumer(&f, g) }) {
		told.Why += "; " + cooperativeGap
		told.Rules, told.Cures = append(told.Rules, cooperativeRule()), eagerRebalancing(sceneOf(e.spec, g))
	}
	return told
}

// rebalanceTriggers lists what made a group rebalance, as clauses.
func (e *evidence) rebalanceTriggers(g *scenario.Group) (triggers []string) {
	if slices.ContainsFunc(e.set.Decisions, func(d result.Decision) bool { return d.Group == g.Name && d.From != d.To }) {
		triggers = append(triggers, "the autoscaler resized the group")
	}
	for i := range e.spec.Faults {
		f := &e.spec.Faults[i]
		slowPoll := f.Kind == scenario.SlowDownstream && exceedsPollInterval(g, f.Factor)
		if f.Process == nil && e.hitsGroup(f, g) && (f.Kind != scenario.SlowDownstream || slowPoll) {
			triggers = append(triggers, faultAt(e.spec, f))
			break
		}
	}
	if exceedsPollInterval(g, 1) {
		triggers = append(triggers, "a full poll takes longer than max.poll.interval.ms")
	}
	return triggers
}

// exceedsPollInterval reports whether a Java consumer leaves its group if it gets a full poll while its processing
// is slower by a factor.
func exceedsPollInterval(g *scenario.Group, factor float64) bool {
	c := &g.Config
	return g.Client == scenario.Java && c.MaxPollInterval > 0 && factor*float64(c.MaxPollRecords)/recordsEach(g) > c.MaxPollInterval.Seconds()
}

// hitsGroup reports whether a fault is aimed at consumers of a group.
func (e *evidence) hitsGroup(f *scenario.Fault, g *scenario.Group) bool {
	if f.Target.Kind == scenario.TargetMember || f.Kind == scenario.NodeLoss {
		return e.spec.Groups[f.Target.Group].Name == g.Name
	}
	return f.Target.HasClientsOf(g.Cluster) && f.Kind != scenario.ProducerCrash
}

// killsConsumer reports whether a fault removes a consumer from a group without a final commit.
func (e *evidence) killsConsumer(f *scenario.Fault, g *scenario.Group) bool {
	return e.hitsGroup(f, g) && (f.Kind == scenario.ConsumerCrash || f.Kind == scenario.ConsumerPause || f.Kind == scenario.NodeLoss)
}
