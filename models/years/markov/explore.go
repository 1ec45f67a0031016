package markov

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
