package years

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A recordScope describes the records that a metric with a topic or producer label counts. A nil
// recordScope covers all records.
type recordScope struct {
	topics      []int // the topics that can hold the records, also after forwarding
	usesAcksAll bool  // whether the records are produced and forwarded only with acks=all
	// upper bound on the scope's share of the records that producers can give up on
	rejectedShare float64
}

// computeScopes sets the scope of each topic and producer. It must follow computeTraffic.
func (l *clusterLayout) computeScopes() {
	l.scopeByLabels = map[string]*recordScope{}
	alternatives := make([][]int, len(l.spec.Topics))
	for i := range l.spec.Producers {
		p := &l.spec.Producers[i]
		usesAcksAll := p.Config.Acks == scenario.AcksAll
		l.scopeByLabels[metricname.OfProducer(p.Name)] = l.newScope(l.spec.TopicsWrittenBy(p), usesAcksAll)
		for _, t := range p.TopicIndexes() {
			alternatives[t] = append(alternatives[t], l.spec.AlternativeTopics(p, t)...)
		}
	}
	for t, label := range tally.TopicLabels(l.spec) {
		written := append([]int{t}, alternatives[t]...)
		slices.Sort(written)
		l.scopeByLabels[label] = l.newScope(slices.Compact(written), !l.trafficByTopic[t].hasWriterWithoutAcksAll)
	}
}

// newScope returns the scope of records that are produced to the given topics.
func (l *clusterLayout) newScope(written []int, isProducedWithAcksAll bool) *recordScope {
	scope := &recordScope{topics: l.spec.TopicsReachedFrom(written...), usesAcksAll: isProducedWithAcksAll}
	isInScope := func(t int) bool { return slices.Contains(scope.topics, t) }
	for i := range l.spec.Groups {
		if g := &l.spec.Groups[i]; isForwardingWithoutAcksAll(g) && slices.ContainsFunc(g.Topics, isInScope) {
			scope.usesAcksAll = false
		}
	}
	rate := 0.0
	for _, t := range scope.topics {
		rate += l.trafficByTopic[t].peakRate
	}
	if l.peakRateWithoutOutbox > 0 {
		scope.rejectedShare = min(1, rate/l.peakRateWithoutOutbox)
	}
	return scope
}

// leaderRate returns the scope's records per second that the failed leaders of an incident acknowledge alone.
func (r *recordScope) leaderRate(e *exposure) (sum float64) {
	switch {
	case r == nil:
		return stats.Sum(e.leaderRates)
	case r.usesAcksAll:
		return 0
	}
	for _, t := range r.topics {
		sum += e.leaderRates[t]
	}
	return sum
}
