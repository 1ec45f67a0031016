package markov

// A Move is one way in which something changes, at a rate.
type Move[S any] struct {
	To   S
	Rate float64
}

// Explore turns moves into a chain: all states that can be reached from start, in the
// order in which they are found; start is state 0. Without moves a state is final. It
// gives up, and says so, where there are more than most states.
func Explore[S comparable](start S, moves func(S) []Move[S], most int) (rates Rates, states []S, complete bool) {
	states = []S{start}
	number := map[S]int{start: 0}
	type arrow struct {
		from, to int
		rate     float64
	}
	var arrows []arrow
	for from := 0; from < len(states); from++ {
		for _, move := range moves(states[from]) {
			to, known := number[move.To]
			if !known {
				if len(states) == most {
					return nil, nil, false
				}
				to = len(states)
				number[move.To] = to
				states = append(states, move.To)
			}
			arrows = append(arrows, arrow{from, to, move.Rate})
		}
	}
	rates = make(Rates, len(states))
	for i := range rates {
		rates[i] = make([]float64, len(states))
	}
	for _, a := range arrows {
		rates[a.from][a.to] += a.rate
	}
	return rates, states, true
}
