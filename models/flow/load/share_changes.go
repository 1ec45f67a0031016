package load

import "slices"

// A ShareChange adds a share to those of a broker, or removes one.
type ShareChange struct {
	BrokerStreamShare
	Sign float64 // 1 or -1
}

// ShareChangesOf returns the corrections that must be added to StreamSharesByBroker[broker].
func (iv *SteadyInterval) ShareChangesOf(broker int) []ShareChange {
	if iv.shareChangesByBroker == nil {
		return nil
	}
	return iv.shareChangesByBroker[broker]
}

// takeShares moves the shares of an interval out of their buffers, which it empties. In a large
// scenario, a broker keeps only its changes since the first interval if they are few. The complete
// lists of a rolling restart with thousands of topics would take hundreds of megabytes. A list that
// an earlier interval already has is shared with it.
func (st *Stage) takeShares(iv *SteadyInterval, earlier []SteadyInterval) {
	buffers := iv.StreamSharesByBroker
	iv.StreamSharesByBroker = make([][]BrokerStreamShare, len(buffers))
	if len(earlier) > 0 && st.Spec.IsLarge() {
		iv.shareChangesByBroker = make([][]ShareChange, len(buffers))
	}
	var changes []ShareChange
	for b, shares := range buffers {
		buffers[b] = shares[:0]
		if iv.shareChangesByBroker != nil {
			first := earlier[0].StreamSharesByBroker[b]
			changes = appendShareChanges(changes[:0], first, shares)
			if len(changes) < len(shares)/2 {
				iv.StreamSharesByBroker[b], iv.shareChangesByBroker[b] = first, reuseOrClone(changes, earlier,
					func(x *SteadyInterval) []ShareChange { return x.ShareChangesOf(b) })
				continue
			}
		}
		iv.StreamSharesByBroker[b] = reuseOrClone(shares, earlier,
			func(x *SteadyInterval) []BrokerStreamShare { return x.StreamSharesByBroker[b] })
	}
}

// reuseOrClone returns an equal list of an earlier interval, or else a copy of the list.
func reuseOrClone[T comparable](list []T, earlier []SteadyInterval, listOf func(*SteadyInterval) []T) []T {
	const searched = 16 // Equal lists are mostly those of one incident. The limit keeps the total work linear.
	for i := len(earlier) - 1; i >= max(0, len(earlier)-searched); i-- {
		if other := listOf(&earlier[i]); slices.Equal(other, list) {
			return other
		}
	}
	return slices.Clone(list)
}

// appendShareChanges appends the changes that turn one list of shares into another. Both are sorted by stream.
func appendShareChanges(changes []ShareChange, from, to []BrokerStreamShare) []ShareChange {
	for len(from)+len(to) > 0 {
		switch {
		case len(from) > 0 && len(to) > 0 && from[0] == to[0]:
			from, to = from[1:], to[1:]
		case len(to) == 0 || (len(from) > 0 && from[0].StreamIndex <= to[0].StreamIndex):
			changes = append(changes, ShareChange{from[0], -1})
			from = from[1:]
		default:
			changes = append(changes, ShareChange{to[0], 1})
			to = to[1:]
		}
	}
	return changes
}
