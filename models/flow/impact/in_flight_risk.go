package impact

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/pending"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// addInFlightRecordRisk adds to outcomes the distribution of acks=1 records that are in flight when
// the first fault starts. A simulated incident starts at a single instant, when usually no record
// is in flight. The distribution is therefore taken from fault-free runs.
func (s *Sampler) addInFlightRecordRisk(ctx context.Context, incident *Incident, outcomes []Outcome) error {
	clients := &s.topicClientsByIndex[incident.TopicIndex]
	switch {
	case !clients.hasAcksOneProducer():
		return nil
	case allBrokerFaultsMatchAndStartTogether(incident.Faults, isAbruptFailure):
		return s.addUnreplicatedRecords(ctx, incident, outcomes)
	case !allBrokerFaultsMatchAndStartTogether(incident.Faults, isPause):
		return nil
	}

	baseline, err := s.Baseline(ctx, incident.TopicIndex, incident.RatePerPartition)
	if err != nil {
		return err
	}
	for i, c := range incident.PlacementClasses {
		if c[0] != 0 && c.HasUnaffectedReplica() {
			for g := range outcomes[i].ConsumerGroupOutcomes {
				outcomes[i].ConsumerGroupOutcomes[g].setUnconsumedRecords(baseline.unconsumedRecordsByGroup[g],
					clients.hasAcksAllProducer())
			}
		}
	}
	return nil
}

// addUnreplicatedRecords replaces the sampled losses of failed leaders with their distribution. If all replicas fail,
// the records survive where the old leader leads again, and the losses of destroyed logs already include them.
func (s *Sampler) addUnreplicatedRecords(ctx context.Context, incident *Incident, outcomes []Outcome) error {
	records, err := s.unreplicatedRecords(ctx, incident)
	if err != nil {
		return err
	}

	isCrash := func(f scenario.Fault) bool { return f.Kind == scenario.BrokerCrash }
	keepsLogs := allBrokerFaultsMatchAndStartTogether(incident.Faults, isCrash)
	for i, c := range incident.PlacementClasses {
		o := &outcomes[i]
		switch {
		case c[0] == 0:
			continue
		case c.HasUnaffectedReplica():
			o.UnreplicatedRecords = records.Unsent
		case o.takenOverShare > 0 && (keepsLogs || o.TruncatedRecords == 0):
			o.UnreplicatedRecords = records.Unappended.MoreOften(o.takenOverShare)
		default:
			continue
		}
		o.LostAckedRecords = 0
		o.TruncatedRecords = 0
	}
	return nil
}

// unreplicatedRecords returns the records that only a partition's leader has at the load of an incident. They come
// from the full-size peak if it can measure them, and otherwise from the baseline.
func (s *Sampler) unreplicatedRecords(ctx context.Context, incident *Incident) (pending.Unreplicated, error) {
	peak := s.peak()
	if i := peak.IndexOf(&s.spec.Topics[incident.TopicIndex]); i >= 0 {
		tails, err := s.tails.get(ctx, peak.Key, func(ctx context.Context) ([]*pending.Tail, error) {
			defer s.pool.acquire("replication at the peak")()
			return peak.Measure(ctx)
		})
		if err != nil {
			return pending.Unreplicated{}, err
		}
		if tails[i] != nil {
			return tails[i].At(incident.RatePerPartition), nil
		}
	}

	baseline, err := s.Baseline(ctx, incident.TopicIndex, incident.RatePerPartition)
	return baseline.UnreplicatedRecords, err
}

// UnconsumedRecords returns the distribution of the number of records in a partition that are written
// but not yet consumed when an incident begins. group is a position among the topic's groups.
func (s *Sampler) UnconsumedRecords(
	ctx context.Context,
	incident *Incident,
	group int,
) (pending.Distribution, error) {
	baseline, err := s.Baseline(ctx, incident.TopicIndex, incident.RatePerPartition)
	if err != nil {
		return pending.Distribution{}, err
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
func (g *GroupOutcome) setUnconsumedRecords(unread pending.Distribution, hasAcksAll bool) {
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
