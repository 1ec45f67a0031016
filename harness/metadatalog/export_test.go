package metadatalog

import "time"

// BrokerAt returns a broker's state at the given time, including changes made at exactly that time.
// It returns false if the broker was not registered.
func (h *History) BrokerAt(at time.Time, id int32) (BrokerState, bool) {
	var state BrokerState
	known := false
	for i := range h.Changes {
		c := &h.Changes[i]
		if c.At.After(at) {
			break
		}
		if c.NodeID != id {
			continue
		}
		switch c.Kind { //nolint:exhaustive // other changes do not affect a broker's state
		case BrokerRegistered:
			state = BrokerState{Epoch: c.BrokerEpoch, Fenced: c.Fenced, InControlledShutdown: c.InControlledShutdown}
			known = true
		case BrokerUnregistered:
			known = false
		case BrokerFenced:
			state.Fenced = true
		case BrokerUnfenced:
			state.Fenced = false
		case BrokerInControlledShutdown:
			state.InControlledShutdown = true
		}
	}
	return state, known
}
