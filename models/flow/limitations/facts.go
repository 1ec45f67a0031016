package limitations

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/calls"
	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Facts are the properties of a scenario that only the flow model's own preparation can determine.
type Facts struct {
	MayOverloadBrokers     bool // the mean load can exceed the brokers' capacity, with all zones or without one
	HasCoarseOverloadSteps bool // an overload is simulated in long steps
	HasBusyConnections     bool // the connections of some cluster are near their limit
	HasCleanedTopic        bool // log cleaners are simulated for some topic

	HasThrottledProducer              bool // a producer exceeds its quota
	HasSynchronousProducerNearQuota   bool
	HasOversizedRecordsThatFailOthers bool // they also fail the rest of their batch or transaction
	LosesProducers                    bool // a fault takes producer instances down

	PeakInputRateByGroup []float64 // upper bound on the records/s that each consumer group receives
	HasGroupNearQuota    bool
	ReadsCleanedTopic    bool // a group reads a topic whose log cleaners are simulated
	HasCoarseRetries     bool // a group has too many blocking retries to simulate each one
	HasPooledForwarding  bool // a group that shares a node pool forwards records to another group

	HasThrottledService             bool // a service that publishes exceeds its quota
	ScalesServicesDown              bool // services get too many calls to simulate each one
	FeedsServiceCallsThroughRollout bool // a rollout that can be rolled back publishes while groups call services
	CallsPublishingService          bool // a group calls a service that publishes
	HasPublishingLoop               bool // a group reads the records that its own calls publish
}

// FactsOf returns the results of the model's preparation that determine its approximations.
func FactsOf(p *setup.Scenario) *Facts {
	query := classify.Query{Spec: p.Spec}
	f := &Facts{
		MayOverloadBrokers:     mayOverloadBrokers(p),
		HasCoarseOverloadSteps: p.HasCoarseOverloadSteps(),
		HasBusyConnections: slices.ContainsFunc(p.BusyConnectionsByCluster, func(b setup.BusyConnections) bool {
			return b.AreSlow || b.HasQueuedRequests || b.Utilization() > degradation.MinPlacedUtilization
		}),
		HasCleanedTopic:                   p.KeysByTopic != nil,
		HasOversizedRecordsThatFailOthers: producers.HasOversizedRecordsThatFailOthers(p),
		LosesProducers: zones.StopsAnyProducer(p.Spec) ||
			slices.ContainsFunc(p.Spec.Faults, func(f scenario.Fault) bool {
				return faults.CrashedProducerOf(p.Spec, &f) != setup.NoIndex
			}),
		HasCoarseRetries:                query.HasGroup(func(g *scenario.Group) bool { return hasCoarseRetries(p, g) }),
		HasPooledForwarding:             p.PooledForwardingDepth() > 0,
		ScalesServicesDown:              p.ServiceModel != nil && p.ServiceModel.IsScaledDown(),
		FeedsServiceCallsThroughRollout: calls.FeedsServiceCallsThroughRollout(p),
		CallsPublishingService:          p.PublishingGroups.ChainLength > 0,
		HasPublishingLoop:               p.PublishingGroups.HasLoop,
	}
	for i := range p.Clients {
		w := &p.Clients[i]
		if w.Backlog != nil && i < len(p.Spec.Producers) {
			f.HasThrottledProducer = true
		}
		if w.Backlog != nil && w.Spec.Arrivals == scenario.SendPerServiceCall {
			f.HasThrottledService = true
		}
		if w.Spec.Arrivals == scenario.SendAfterAck && w.Quota.IsNearLimit(p.Streams) {
			f.HasSynchronousProducerNearQuota = true
		}
	}
	for i := range p.Spec.Groups {
		g := &p.Spec.Groups[i]
		f.PeakInputRateByGroup = append(f.PeakInputRateByGroup, p.PeakGroupInputRate(g))
		f.HasGroupNearQuota = f.HasGroupNearQuota || p.GroupQuotas[i].IsNearLimit(p.Streams)
		f.ReadsCleanedTopic = f.ReadsCleanedTopic || slices.ContainsFunc(g.Topics, p.IsCleaned)
	}
	return f
}

// mayOverloadBrokers reports whether the mean load of a cluster's brokers can exceed their capacity, with
// all brokers up or after the loss of a zone.
func mayOverloadBrokers(p *setup.Scenario) bool {
	available := 1.0
	if (classify.Query{Spec: p.Spec}).HasFaultOfKind(scenario.RackLoss) {
		available = 2.0 / 3
	}
	streams := slices.Clone(p.Streams)
	for i := range streams { // Any run may fail over to a standby topic.
		streams[i].IsRerouted = streams[i].IsRerouted && p.Spec.Producers[streams[i].ProducerIndex].Standby == nil
	}
	for c := range p.Spec.Clusters {
		if load.PeakLoadInBrokers(p, streams, c) > available*float64(len(p.Spec.Clusters[c].Brokers)) {
			return true
		}
	}
	return false
}

// hasCoarseRetries reports whether the blocking retries of a group are so many that the flow model
// merges failures or takes steps longer than a retry.
func hasCoarseRetries(p *setup.Scenario, g *scenario.Group) bool {
	if !classify.BlocksOnFailingRecords(g) {
		return false
	}
	f := g.Processing.Failing
	partitions := 0
	for _, t := range g.Topics {
		partitions += p.Spec.Topics[t].Partitions
	}
	blocked := retry.NewSchedule(f, f.Lasts, max(g.Processing.Time, consumers.NegligibleWait)).Duration
	merged, step := consumers.RetryResolution(f.Share*p.PeakGroupInputRate(g)*p.Spec.Duration.Seconds(),
		consumers.RetryQueueCount(g, partitions), blocked, p.Spec.Duration)
	return merged > 1 || max(step, setup.ShortestGroupStep) > blocked/consumers.TimeSlicesPerStep
}
