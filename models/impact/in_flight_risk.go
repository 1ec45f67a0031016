package impact

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// addInFlightRecordRisk adds to outcomes the distribution of acks=1 records that are in flight when
// the first fault starts. A simulated incident starts at a single instant, when usually no record
// is in flight. The distribution is therefore taken from fault-free runs.
func (s *Sampler) addInFlightRecordRisk(ctx context.Context, incident *Incident, outcomes []Outcome) error {
	crashed := allBrokerFaultsMatchAndStartTogether(incident.Faults, isAbruptFailure)
	paused := allBrokerFaultsMatchAndStartTogether(incident.Faults, isPause)
	clients := &s.topicClientsByIndex[incident.TopicIndex]
	if (!crashed && !paused) || !clients.hasAcksOneProducer() {
		return nil
	}
	baseline, err := s.Baseline(ctx, incident.TopicIndex, incident.RatePerPartition, incident.Utilization)
	if err != nil {
		return err
	}
	for i, c := range incident.PlacementClasses {
		switch {
		case c[0] == 0 || !c.HasUnaffectedReplica():
		case crashed:
			outcomes[i].LostAckedRecords = 0
			outcomes[i].TruncatedRecords = 0
			outcomes[i].UnreplicatedRecords = baseline.UnreplicatedRecords
		default:
			for g := range outcomes[i].ConsumerGroupOutcomes {
				outcomes[i].ConsumerGroupOutcomes[g].setUnconsumedRecords(baseline.unconsumedRecordsByGroup[g],
					clients.hasAcksAllProducer())
			}
		}
	}
	return nil
}

// UnconsumedRecords returns the distribution of the number of records in a partition that are written
// but not yet consumed when an incident begins. group is a position among the topic's groups.
func (s *Sampler) UnconsumedRecords(
	ctx context.Context,
	incident *Incident,
	group int,
) (PendingRecordsDistribution, error) {
	baseline, err := s.Baseline(ctx, incident.TopicIndex, incident.RatePerPartition, incident.Utilization)
	if err != nil {
		return PendingRecordsDistribution{}, err
	}
	return baseline.unconsumedRecordsByGroup[group], nil
}

// allBrokerFaultsMatchAndStartTogether reports whether there is at least one broker fault and all broker faults satisfy
// matches and start at the same instant. Faults of controllers are ignored.
func allBrokerFaultsMatchAndStartTogether(faults []scenario.Fault, matches func(scenario.Fault) bool) bool {
	first := slices.IndexFunc(faults, func(f scenario.Fault) bool { return !affectsOnlyController(f) })
	return first >= 0 && !slices.ContainsFunc(faults, func(f scenario.Fault) bool {
		return !affectsOnlyController(f) && (!matches(f) || f.At != faults[first].At)
	})
}

// affectsOnlyController reports whether f stops a controller, which is dedicated in a reduced scenario.
func affectsOnlyController(f scenario.Fault) bool {
	return f.Kind == scenario.ControllerCrash || f.Target.Kind == scenario.TargetController
}

// isPause reports whether f pauses a broker. A paused leader later resumes as if nothing had
// happened, and acknowledges the records that clients sent it in the meantime.
func isPause(f scenario.Fault) bool { return f.Kind == scenario.BrokerPause }

// isAbruptFailure reports whether f kills a broker process without a controlled shutdown.
func isAbruptFailure(f scenario.Fault) bool {
	return f.Kind == scenario.BrokerCrash || f.Kind == scenario.MachineLoss || f.Kind == scenario.DiskLoss
}

// setUnconsumedRecords sets the distribution of records that were written but not yet consumed when the
// leader was paused; consumers have to wait for them. Unless a producer uses acks=all, records
// offered during the pause are lost, so the simulated waits for those records are cleared.
func (g *GroupOutcome) setUnconsumedRecords(unread PendingRecordsDistribution, hasAcksAll bool) {
	g.UnconsumedRecords = unread
	for i := range g.DeliveryDelays {
		if g.DeliveryDelays[i].From == 0 && !hasAcksAll {
			g.DeliveryDelays[i] = TimeInterval{}
		}
	}
}

// scaleRetriedRequests corrects the duplicates of acks=all requests that wait for a failed follower. A broker reads
// one request of a connection at a time, so these duplicates grow with the size of a batch, and not with the rate.
func (s *Sampler) scaleRetriedRequests(incident *Incident, k *sampleKey, outcomes []Outcome) {
	clients := &s.topicClientsByIndex[incident.TopicIndex]
	roundTrip := s.spec.Clusters[s.spec.Topics[incident.TopicIndex].Cluster].MedianRTT()
	instances := float64(clients.producerInstanceCount)
	realGap := instances / float64(incident.RatePerPartition)
	sampledGap := instances * clients.simulatedProducerFraction() / float64(k.rate())
	fillTime := 0.0
	for i := range clients.distinctProducerConfigs {
		p := &clients.distinctProducerConfigs[i]
		if p.Keys.Count == 0 || p.Config.Acks != scenario.AcksAll || p.Config.Idempotence {
			return
		}
		fillTime = max(fillTime, (p.Config.Linger + 2*roundTrip).Seconds())
	}
	for i, c := range incident.PlacementClasses {
		if realGap < sampledGap && (c[0] == 0 || slices.ContainsFunc(incident.Faults, separatesOnlyServers)) {
			// A batch covers the gap before its first record, and the time until it is sent.
			outcomes[i].DuplicatedRecords *= (realGap + fillTime) / (sampledGap + fillTime)
		}
	}
}
