package years

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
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

// recordsAtRisk is like lossExposure.records for the records in the scope.
func (r *recordScope) recordsAtRisk(e incidentExposure, leaderLoss float64) float64 {
	if r == nil {
		return e.records(leaderLoss)
	}
	if r.usesAcksAll {
		leaderLoss = 0
	}
	sum := 0.0
	for _, t := range r.topics {
		sum += e.byTopic[t].records(leaderLoss)
	}
	return sum
}

// recordsSparedByChance returns the records of the scope's largest partition whose replicas an incident
// of kind k can all take down, if this incident hit none of them. A few samples can easily miss a
// small topic, which does not make that topic safe.
func (r *recordScope) recordsSparedByChance(k *incidentClass, e incidentExposure) float64 {
	largest := 0.0
	for _, t := range r.topicsExposedTo(k) {
		if e.byTopic[t].hasLostReplicaSet {
			return 0
		}
		largest = max(largest, e.byTopic[t].recordsPerPartition)
	}
	return largest
}

// topicsExposedTo returns the scope's topics in which an incident of kind k can take down all replicas of a partition.
func (r *recordScope) topicsExposedTo(k *incidentClass) []int {
	switch {
	case r == nil:
		return k.exposedTopics
	case k.targetsReplicaSet:
		return r.topics
	}
	return slices.DeleteFunc(slices.Clone(r.topics), func(t int) bool { return !slices.Contains(k.exposedTopics, t) })
}

func (r *recordScope) hasLostReplicaSet(e incidentExposure) bool {
	return slices.ContainsFunc(r.topics, func(t int) bool { return e.byTopic[t].hasLostReplicaSet })
}

// isSafeFrom reports whether incidents of kind k cannot lose acknowledged records of the scope, even
// if they lose others. With acks=all, one unaffected replica of each partition is enough.
func (r *recordScope) isSafeFrom(k *incidentClass) bool {
	if k.cannotLoseAckedRecords {
		return true
	}
	if r == nil || !r.usesAcksAll || len(r.topicsExposedTo(k)) > 0 {
		return false
	}
	return !slices.ContainsFunc(k.simulatedIncidents, func(x incident) bool {
		return r.hasLostReplicaSet(x.exposure)
	}) &&
		!slices.ContainsFunc(k.lossBounds, func(b lossBound) bool { return r.hasLostReplicaSet(b.exposure) })
}

// meanLossBound returns upper bounds on the scope's records that one incident of kind k loses after
// and before their acknowledgement, without a simulation.
func (r *recordScope) meanLossBound(k *incidentClass) (acked, rejected float64) {
	for _, b := range k.lossBounds {
		acked += float64(b.weight *
			(r.recordsAtRisk(b.exposure, b.leaderLoss) + r.recordsSparedByChance(k, b.exposure)))
		rejected += float64(b.weight * b.rejected)
	}
	if r != nil {
		rejected = float64(rejected * r.rejectedShare)
	}
	return acked, rejected
}
