package impact

import (
	"context"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// addTailRisk adds the effects that depend on which acks=1 records were in flight when the first
// fault struck. A simulated incident covers only one instant, at which usually nothing is in
// flight, so the distribution is taken from the fault-free baseline instead.
func (s *Sampler) addTailRisk(ctx context.Context, incident *Incident, outcomes []Outcome) error {
	crashed, paused, clients := areSimultaneous(incident.Faults, isAbruptFailure), areSimultaneous(incident.Faults, isPause), &s.topics[incident.Topic]
	if !crashed && !paused || !clients.hasAcksLeader() {
		return nil
	}
	baseline, err := s.Baseline(ctx, incident.Topic, incident.Rate, incident.Utilization)
	if err != nil {
		return err
	}
	for i, c := range incident.Classes {
		switch {
		case c[0] == 0 || !c.HasUnaffectedReplica():
		case crashed:
			outcomes[i].LostAcked, outcomes[i].Truncated, outcomes[i].UnreplicatedTail = 0, 0, baseline.UnreplicatedTail
		default:
			for g := range outcomes[i].Groups {
				outcomes[i].Groups[g].setUnreadTail(baseline.unreadTails[g], clients.hasAcksAll())
			}
		}
	}
	return nil
}

// areSimultaneous reports whether there is at least one broker fault and all broker faults satisfy
// matches and start at the same instant. Controller crashes are ignored.
func areSimultaneous(faults []scenario.Fault, matches func(scenario.Fault) bool) bool {
	found := false
	for i := range faults {
		if faults[i].Kind == scenario.ControllerCrash {
			continue
		}
		if !matches(faults[i]) || faults[i].At != faults[0].At {
			return false
		}
		found = true
	}
	return found
}

// isPause reports whether f pauses a broker. A paused leader later resumes as if nothing had
// happened, and acknowledges the records that clients sent it in the meantime.
func isPause(f scenario.Fault) bool { return f.Kind == scenario.BrokerPause }

// isAbruptFailure reports whether f kills a broker process without a controlled shutdown.
func isAbruptFailure(f scenario.Fault) bool {
	return f.Kind == scenario.BrokerCrash || f.Kind == scenario.MachineLoss || f.Kind == scenario.DiskLoss
}

// setUnreadTail sets the distribution of records that were written but not yet consumed when the
// leader was paused; consumers have to wait for them. Unless a producer uses acks=all, records
// offered during the pause are lost, so the simulated waits for those records are cleared.
func (r *GroupOutcome) setUnreadTail(unread TailDistribution, hasAcksAll bool) {
	r.UnreadTail = unread
	for i := range r.RecordWaits {
		if r.RecordWaits[i].From == 0 && !hasAcksAll {
			r.RecordWaits[i] = Span{}
		}
	}
}
