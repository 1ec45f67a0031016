package markov

import "slices"

// mostStates is how many situations are solved exactly: a few tenths of a second of work. Three
// copies that each fail in three ways, in three racks that do too, have 722.
const mostStates = 1000

// A situation is which outages of a set are going on, as their numbers in the order in which
// they began, or in rising order where that makes no difference. When the set is lost it
// does not matter which.
type situation struct {
	going string
	lost  bool
}

// exactLossRate solves the chain of situations, if it is one and small.
func (s Set) exactLossRate() (rate float64, known bool) {
	if slices.ContainsFunc(s.Outages, func(o Outage) bool { return o.Draw != nil }) {
		return 0, false
	}
	takes := s.takes()
	moves := func(now situation) []Move[situation] { return s.moves(now, takes) }
	rates, situations, complete := Explore(situation{}, moves, mostStates)
	if !complete {
		return 0, false
	}
	end := slices.Index(situations, situation{lost: true})
	if end < 0 {
		return 0, true // nothing takes the last copy
	}
	return 1 / rates.MeanTime(0, end), true
}

// moves is what may happen next to a set whose outages all have exponential laws.
func (s Set) moves(now situation, takes []uint64) []Move[situation] {
	if now.lost {
		return nil
	}
	going := []byte(now.going)
	var moves []Move[situation]
	for i, o := range s.Outages {
		at := slices.Index(going, byte(i))
		switch {
		case at < 0 && o.Rate > 0:
			moves = append(moves, Move[situation]{s.with(going, byte(i), takes), o.Rate})
		case at == 0 || at > 0 && !s.Serial:
			next := situation{going: string(slices.Delete(slices.Clone(going), at, at+1))}
			moves = append(moves, Move[situation]{next, float64(Year) / float64(o.Mean)})
		}
	}
	return moves
}

// with is the situation after one more outage has begun.
func (s Set) with(going []byte, outage byte, takes []uint64) situation {
	next := append(slices.Clone(going), outage)
	if !s.Serial {
		slices.Sort(next)
	}
	held := uint64(0)
	for _, o := range next {
		held |= takes[o]
	}
	if held == s.all() {
		return situation{lost: true}
	}
	return situation{going: string(next)}
}
