package markov

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim/rng"
)

func TestOneSeedOneAnswer(t *testing.T) {
	set := knownSets()[1].set
	first, again, other := set.simulateLossRate(1000, 0, 7, nil), set.simulateLossRate(1000, 0, 7, nil), set.simulateLossRate(1000, 0, 8, nil)
	if first != again || first == other {
		t.Errorf("seed 7 gives %v and %v, seed 8 %v", first.Value, again.Value, other.Value)
	}
}

// each is one such outage for each of the copies, for what takes them one by one.
func each(copies int, outage Outage) []Outage {
	outages := make([]Outage, copies)
	for i := range outages {
		outages[i] = outage
		outages[i].Takes = []int{i}
	}
	return outages
}

// TestWhatMakesNoSense: each is a mistake of the caller, and says which.
func TestWhatMakesNoSense(t *testing.T) {
	with := func(o Outage) func() { return func() { Paths(Set{Copies: 2, Outages: []Outage{o}}, 10, 0, 1) } }
	negative := Outage{Rate: 1, Draw: func(*rng.Stream) time.Duration { return -1 }}
	for _, c := range []struct {
		says string
		do   func()
	}{
		{"a set of 0 copies", func() { Paths(Set{}, 10, 0, 1) }},
		{"takes copy 2 of 2", with(Outage{Takes: []int{2}, Rate: 1, Mean: 1})},
		{"takes []", with(Outage{Rate: 1, Mean: 1})},
		{"for 0s", with(Outage{Takes: []int{0}, Rate: 1})},
		{"a rate of NaN", with(Outage{Takes: []int{0}, Rate: math.NaN(), Mean: 1})},
		{"lasts -1ns", func() { Paths(Set{Copies: 2, Outages: each(2, negative)}, 10, 0, 1) }},
		{"from 0 runs", func() { Paths(Set{Copies: 2, Outages: each(2, negative)}, 0, 0, 1) }},
		{"rate from state 0 to 1 is -1", func() { Rates{{0, -1}, {0, 0}}.MeanTime(0, 1) }},
		{"rates to 1 of 2 states", func() { Rates{{0}, {0, 0}}.MeanTime(0, 1) }},
	} {
		func() {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.HasPrefix(got, "chain: ") || !strings.Contains(got, c.says) {
					t.Errorf("got %q, want a panic with %q", got, c.says)
				}
			}()
			c.do()
		}()
	}
}
