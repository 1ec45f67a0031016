// Package quota converts Kafka's client quotas to the records per second that a client may write or read
// in the flow model. A Registry finds the clients that share a quota, and gives each client an Allowance.
// A Budget applies an allowance to a producer step by step.
//
// The package reads the scenario and the record streams, and changes neither. A Registry and an Allowance
// have no state of their own that changes, so all runs can share an Allowance. The batch model enforces
// quotas request by request instead, in models/kafka/quota.
package quota

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Producer is a producer's client for one cluster. Each cluster enforces quotas separately.
type Producer struct {
	Spec    *scenario.Producer
	Cluster int
}

// A Registry holds how all clients of a scenario use their quotas.
type Registry struct {
	spec                            *scenario.Spec
	streams                         []recordstream.Stream
	usagesByProducer, usagesByGroup [][]usage
	shared                          map[quotaKey]sharedQuota
}

// NewRegistry returns the registry of a scenario. producers is indexed like the ProducerClientIndex of
// the streams. The registry keeps streams, so an allowance takes into account the clients that the caller
// has throttled before.
func NewRegistry(spec *scenario.Spec, streams []recordstream.Stream, producers []Producer) *Registry {
	r := &Registry{spec: spec, streams: streams, usagesByProducer: make([][]usage, len(producers))}
	for i, p := range producers {
		if p.Spec.Config.Quota.LimitsProducers() {
			isOwn := func(s *recordstream.Stream) bool { return s.ProducerClientIndex == i }
			r.usagesByProducer[i] = r.producerQuotaUsages(p.Spec, p.Cluster, isOwn)
		}
	}
	for g := range spec.Groups {
		r.usagesByGroup = append(r.usagesByGroup, r.groupQuotaUsages(g))
	}
	r.shared = r.indexUsagesByQuota(slices.Concat(r.usagesByProducer, r.usagesByGroup))
	return r
}

// ProducerAllowance returns the allowance of a producer client, or nil if it has no quota.
func (r *Registry) ProducerAllowance(client int) *Allowance {
	return r.newAllowance(r.usagesByProducer[client])
}

// GroupAllowance returns the allowance of a consumer group, or nil if it has no quota.
func (r *Registry) GroupAllowance(group int) *Allowance {
	return r.newAllowance(r.usagesByGroup[group])
}

// A sharedQuota holds the usages of one quota by all clients, and the periods in which the quota is
// saturated.
type sharedQuota struct {
	usages []usage
	// periods in which the clients together exceed the quota; nil if it has only one client
	saturatedPeriods []timespan.Span
}

func (r *Registry) indexUsagesByQuota(usages [][]usage) map[quotaKey]sharedQuota {
	all := slices.Concat(usages...)
	shared := map[quotaKey]sharedQuota{}
	for _, c := range all {
		shared[c.key] = sharedQuota{usages: append(shared[c.key].usages, c)}
	}
	for _, c := range all {
		if x := shared[c.key]; len(x.usages) > 1 && x.saturatedPeriods == nil {
			shared[c.key] = sharedQuota{x.usages, r.saturatedPeriods(x.usages)}
		}
	}
	return shared
}

// quotaSecondsUsed returns how many seconds' worth of a quota the given clients use during a
// period.
func (r *Registry) quotaSecondsUsed(usages []usage, x timespan.Span) (seconds float64) {
	for _, c := range usages {
		for _, i := range c.streamIndexes {
			seconds += r.streams[i].RecordsBetween(x.From, x.To) / c.maxRecordsPerSecond
		}
	}
	return seconds
}

// saturatedPeriods returns the periods in which a shared quota is saturated. A period starts when
// the clients together exceed the quota, and ends when their backlog is cleared.
func (r *Registry) saturatedPeriods(usages []usage) []timespan.Span {
	last := sim.Time(r.spec.Duration).Add(r.spec.Drain)
	all := []timespan.Span{}
	backlogSeconds := 0.0
	step := max(time.Second, r.spec.Duration/(24*60*6))
	for at := sim.Time(0); at < last; at = at.Add(step) {
		x := timespan.Span{From: at, To: at.Add(step)}
		before := backlogSeconds
		backlogSeconds = max(0, backlogSeconds+r.quotaSecondsUsed(usages, x)-step.Seconds())
		switch {
		case before > 0:
			all[len(all)-1].To = x.To
		case backlogSeconds > 0:
			all = append(all, x)
		}
	}
	return all
}

func (r *Registry) newAllowance(own []usage) *Allowance {
	if len(own) == 0 {
		return nil
	}
	config := &r.spec.Clusters[own[0].key.cluster].Config
	a := &Allowance{usages: own, burstWindow: time.Duration(config.QuotaWindows-1) * config.QuotaWindow / 2}
	for _, c := range own {
		x := r.shared[c.key]
		competitors := slices.DeleteFunc(slices.Clone(x.usages), func(other usage) bool {
			return &other.streamIndexes[0] == &c.streamIndexes[0]
		})
		left := make([]unusedQuotaPeriod, len(x.saturatedPeriods))
		for k, period := range x.saturatedPeriods {
			left[k] = unusedQuotaPeriod{
				period, 1 - r.quotaSecondsUsed(competitors, period)/period.To.Sub(period.From).Seconds(),
			}
		}
		a.competingUsages = append(a.competingUsages, competitors)
		a.saturatedPeriodsByQuota = append(a.saturatedPeriodsByQuota, left)
	}
	return a
}
