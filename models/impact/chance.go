package impact

import (
	"context"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// addChances adds what depends on what was under way at the instant of the first fault, with
// acks=1: a simulated incident says it of one instant, and mostly that it was nothing. A quiet
// day says how often it is something.
func (m *Market) addChances(ctx context.Context, incident *Incident, outcomes []Outcome) error {
	dies, sleeps, clients := atOnce(incident.Faults, sudden), atOnce(incident.Faults, silent), &m.topics[incident.Topic]
	if !dies && !sleeps || !clients.unconfirmed() {
		return nil
	}
	quiet, err := m.Healthy(ctx, incident.Topic, incident.Rate, incident.Busy)
	if err != nil {
		return err
	}
	for i, c := range incident.Classes {
		switch {
		case c[0] == 0 || !c.Survives():
		case dies:
			outcomes[i].LostAcked, outcomes[i].Truncated, outcomes[i].Tail = 0, 0, quiet.Tail
		default:
			for g := range outcomes[i].Reads {
				outcomes[i].Reads[g].strand(quiet.unread[g], clients.confirmed())
			}
		}
	}
	return nil
}

// atOnce says whether all faults of brokers are of some kinds and come at one instant.
func atOnce(faults []scenario.Fault, kinds func(scenario.Fault) bool) bool {
	some := false
	for i := range faults {
		if faults[i].Kind == scenario.ControllerCrash {
			continue
		}
		if !kinds(faults[i]) || faults[i].At != faults[0].At {
			return false
		}
		some = true
	}
	return some
}

// silent says whether a fault lets a leader go on later as if nothing had been: it acknowledges
// then what clients have sent it.
func silent(f scenario.Fault) bool { return f.Kind == scenario.BrokerPause }

// sudden says whether a fault ends a leader's process without a word.
func sudden(f scenario.Fault) bool {
	return f.Kind == scenario.BrokerCrash || f.Kind == scenario.MachineLoss || f.Kind == scenario.DiskLoss
}

// strand lets readers of a silent leader wait for what was written and not read when it fell silent, by
// chance. What is offered later is lost where nobody waits for copies, and nobody waits for it.
func (r *Read) strand(unread Tail, confirmed bool) {
	r.Unread = unread
	for i := range r.Readers {
		if r.Readers[i].From == 0 && !confirmed {
			r.Readers[i] = Span{}
		}
	}
}
