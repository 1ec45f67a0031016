package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/limitations"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Approximations lists the metrics that the flow model only estimates roughly in this scenario.
func (m *Model) Approximations() []result.Approximation {
	return limitations.Approximations(m.precomputed.spec, m.precomputed.limitationFacts())
}

// limitationFacts returns the results of the model's preparation that determine its approximations.
func (p *precomputedScenario) limitationFacts() *limitations.Facts {
	f := &limitations.Facts{
		MayOverloadBrokers: p.mayOverloadBrokers(),
		HasBusyConnections: slices.ContainsFunc(p.busyConnectionsByCluster, func(b busyConnections) bool {
			return b.areSlow || b.hasQueuedRequests || b.utilization() > minPlacedUtilization
		}),
		HasCleanedTopic:                   p.keysByTopic != nil,
		HasOversizedRecordsThatFailOthers: p.hasOversizedRecordsThatFailOthers(),
		LosesProducers: zones.StopsAnyProducer(p.spec) ||
			slices.ContainsFunc(p.spec.Faults, func(f scenario.Fault) bool {
				return crashedProducerOf(p.spec, &f) != noIndex
			}),
		HasCoarseRetries:                p.hasGroup(p.hasCoarseRetries),
		HasPooledForwarding:             p.pooledForwardingDepth() > 0,
		ScalesServicesDown:              p.serviceModel != nil && p.serviceModel.IsScaledDown(),
		FeedsServiceCallsThroughRollout: p.feedsServiceCallsThroughRollout(),
		CallsPublishingService:          p.publishingGroups.chainLength > 0,
		HasPublishingLoop:               p.publishingGroups.hasLoop,
	}
	for i := range p.producers {
		w := &p.producers[i]
		if w.backlog != nil && i < len(p.spec.Producers) {
			f.HasThrottledProducer = true
		}
		if w.backlog != nil && w.spec.Arrivals == scenario.SendPerServiceCall {
			f.HasThrottledService = true
		}
		if w.spec.Arrivals == scenario.SendAfterAck && w.quota.IsNearLimit(p.streams) {
			f.HasSynchronousProducerNearQuota = true
		}
	}
	for i := range p.spec.Groups {
		g := &p.spec.Groups[i]
		f.PeakInputRateByGroup = append(f.PeakInputRateByGroup, p.peakGroupInputRate(g))
		f.HasGroupNearQuota = f.HasGroupNearQuota || p.groupQuotas[i].IsNearLimit(p.streams)
		f.ReadsCleanedTopic = f.ReadsCleanedTopic || slices.ContainsFunc(g.Topics, p.isCleaned)
	}
	return f
}

// mayOverloadBrokers reports whether the mean load of a cluster's brokers can exceed their capacity, with
// all brokers up or after the loss of a zone.
func (p *precomputedScenario) mayOverloadBrokers() bool {
	available := 1.0
	if (classify.Query{Spec: p.spec}).HasFaultOfKind(scenario.RackLoss) {
		available = 2.0 / 3
	}
	streams := slices.Clone(p.streams)
	for i := range streams { // Any run may fail over to a standby topic.
		streams[i].IsRerouted = streams[i].IsRerouted && p.spec.Producers[streams[i].ProducerIndex].Standby == nil
	}
	for c := range p.spec.Clusters {
		if p.peakLoadInBrokers(streams, c) > available*float64(len(p.spec.Clusters[c].Brokers)) {
			return true
		}
	}
	return false
}

// hasCoarseRetries reports whether the blocking retries of a group are so many that the flow model
// merges failures or takes steps longer than a retry.
func (p *precomputedScenario) hasCoarseRetries(g *scenario.Group) bool {
	if !classify.BlocksOnFailingRecords(g) {
		return false
	}
	f, partitions := g.Processing.Failing, 0
	for _, t := range g.Topics {
		partitions += p.spec.Topics[t].Partitions
	}
	blocked := retry.NewSchedule(f, f.Lasts, max(g.Processing.Time, negligibleWait)).Duration
	merged, step := retryResolution(f.Share*p.peakGroupInputRate(g)*p.spec.Duration.Seconds(), retryQueueCount(g, partitions), blocked, p.spec.Duration)
	return merged > 1 || max(step, shortestGroupStep) > blocked/timeSlicesPerStep
}

// peakGroupInputRate returns an upper bound on the records per second that a group receives.
func (p *precomputedScenario) peakGroupInputRate(g *scenario.Group) (rate float64) {
	for _, topic := range g.Topics {
		for _, i := range p.streamIndexesByTopic[topic] {
			rate += p.streams[i].PeakRate(0, p.streams[i].RateCurve().End())
		}
	}
	return rate
}

func (p *precomputedScenario) hasGroup(matches func(g *scenario.Group) bool) bool {
	return classify.Query{Spec: p.spec}.HasGroup(matches)
}

// overloads returns the resources that the regular traffic of the run overloaded.
func (sm *simulation) overloads() (all []result.Overload) {
	names := [resourcesPerBroker]string{host.CPU: "cpu", host.NetworkIn: "network", host.NetworkOut: "network", host.DiskBusyTime: "disk"}
	for b, isOverloaded := range sm.overloadedResourcesByBroker {
		c := sm.cluster.ClusterOf(kafka.BrokerID(b + 1))
		for r, name := range names {
			if isOverloaded[r] {
				all = append(all, result.Overload{
					Cluster: c, Broker: b - sm.cluster.BrokerIDOffset(c), Resource: name,
				})
			}
		}
	}
	return all
}

// omissions returns what the flow model did not compute in this run.
func (sm *simulation) omissions() []result.Omission {
	return append(slices.Clone(sm.scenarioOmissions), limitations.RunOmissions(sm.spec, limitations.RunFacts{
		IsOverloaded: len(sm.overloads()) > 0, HasUnsimulatedOverload: sm.hasUnsimulatedOverload,
		ProducersBehindCatchUp: sm.producersBehindCatchUp, LongestStallsWithoutQuorum: sm.longestStallsWithoutQuorum,
	})...)
}
