package markov

import "slices"

// maxExactStates is the size of the largest chain that is solved exactly, which takes a few tenths
// of a second. Three replicas in three racks, where each replica and each rack can fail in three
// ways, have 722 states.
const maxExactStates = 1000

// An outageState is a state of the Markov chain. It lists the indexes of a replica set's active
// outages in ascending order. All states in which every replica is down are merged into one.
type outageState struct {
	activeOutageIndexes string
	allReplicasLost     bool
}

// exactLossRate solves the Markov chain of outage states. It reports false if a repair time is not
// exponential or the chain is too large.
func (s ReplicaSet) exactLossRate() (rate float64, ok bool) {
	if slices.ContainsFunc(s.Outages, func(o Outage) bool { return o.DrawDuration != nil }) {
		return 0, false
	}
	replicaMasks := s.replicaMasks()
	transitions := func(state outageState) []stateTransition[outageState] {
		return s.transitionsFromState(state, replicaMasks)
	}
	rates, states, complete := buildChain(outageState{}, transitions, maxExactStates)
	if !complete {
		return 0, false
	}
	lostIndex := slices.Index(states, outageState{allReplicasLost: true})
	if lostIndex < 0 {
		return 0, true // The loss rate is zero, because no combination of outages takes down all replicas.
	}
	return 1 / rates.meanFirstPassageTime(lostIndex), true
}

// transitionsFromState returns the Markov chain's transitions out of a state. All repair times of the
// replica set must be exponential.
func (s ReplicaSet) transitionsFromState(state outageState, replicaMasks []uint64) []stateTransition[outageState] {
	if state.allReplicasLost {
		return nil
	}
	active := []byte(state.activeOutageIndexes)
	var transitions []stateTransition[outageState]
	for i, o := range s.Outages {
		at := slices.Index(active, byte(i))
		switch {
		case at < 0 && o.RatePerYear > 0:
			transitions = append(transitions, stateTransition[outageState]{
				s.stateAfterOutage(active, byte(i), replicaMasks), o.RatePerYear,
			})
		case at >= 0:
			next := outageState{activeOutageIndexes: string(slices.Delete(slices.Clone(active), at, at+1))}
			transitions = append(transitions, stateTransition[outageState]{
				next, float64(Year) / float64(o.MeanDuration),
			})
		}
	}
	return transitions
}

// stateAfterOutage returns the state that results when one more outage starts.
func (s ReplicaSet) stateAfterOutage(active []byte, outage byte, replicaMasks []uint64) outageState {
	next := append(slices.Clone(active), outage)
	slices.Sort(next)
	down := uint64(0)
	for _, o := range next {
		down |= replicaMasks[o]
	}
	if down == s.allReplicasMask() {
		return outageState{allReplicasLost: true}
	}
	return outageState{activeOutageIndexes: string(next)}
}

// A stateTransition is a change to another state that occurs at a given rate.
type stateTransition[S any] struct {
	To   S
	Rate float64
}

// buildChain builds a Markov chain from a transition function. It numbers the states that are
// reachable from start in order of discovery, so start is state 0. A state without transitions is
// absorbing. If there are more than maxStates states, it stops and returns complete == false.
func buildChain[S comparable](
	start S,
	transitions func(S) []stateTransition[S],
	maxStates int,
) (rates rateMatrix, states []S, complete bool) {
	states = []S{start}
	index := map[S]int{start: 0}
	type edge struct {
		from, to int
		rate     float64
	}
	var edges []edge
	for from := 0; from < len(states); from++ {
		for _, transition := range transitions(states[from]) {
			to, ok := index[transition.To]
			if !ok {
				if len(states) == maxStates {
					return nil, nil, false
				}
				to = len(states)
				index[transition.To] = to
				states = append(states, transition.To)
			}
			edges = append(edges, edge{from, to, transition.Rate})
		}
	}
	rates = make(rateMatrix, len(states))
	for i := range rates {
		rates[i] = make([]float64, len(states))
	}
	for _, a := range edges {
		rates[a.from][a.to] += a.rate
	}
	return rates, states, true
}
