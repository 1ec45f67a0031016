package markov

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim/rng"
)

func TestSameSeedGivesSameEstimate(t *testing.T) {
	set := knownLossRateCases()[1].replicaSet
	first, again, other := set.simulateLossRate(1000, 0, 7, nil), set.simulateLossRate(1000, 0, 7, nil), set.simulateLossRate(1000, 0, 8, nil)
	if first != again || first == other {
		t.Errorf("seed 7 gives %v and %v, seed 8 %v", first.Value, again.Value, other.Value)
	}
}

// perReplicaOutages returns one independent instance of outage for each replica.
func perReplicaOutages(replicaCount int, outage Outage) []Outage {
	outages := make([]Outage, replicaCount)
	for i := range outages {
		outages[i] = outage
		outages[i].Replicas = []int{i}
	}
	return outages
}

// TestInvalidInputPanics checks that each programming error panics with a message that names it.
func TestInvalidInputPanics(t *testing.T) {
	with := func(o Outage) func() {
		return func() { SimulateLossPaths(ReplicaSet{ReplicaCount: 2, Outages: []Outage{o}}, 10, 0, 1) }
	}
	negative := Outage{RatePerYear: 1, DrawDuration: func(*rng.Stream) time.Duration { return -1 }}
	for _, c := range []struct {
		wantMessage string
		call        func()
	}{
		{"a set of 0 copies", func() { SimulateLossPaths(ReplicaSet{}, 10, 0, 1) }},
		{"takes copy 2 of 2", with(Outage{Replicas: []int{2}, RatePerYear: 1, MeanDuration: 1})},
		{"takes []", with(Outage{RatePerYear: 1, MeanDuration: 1})},
		{"for 0s", with(Outage{Replicas: []int{0}, RatePerYear: 1})},
		{"a rate of NaN", with(Outage{Replicas: []int{0}, RatePerYear: math.NaN(), MeanDuration: 1})},
		{"lasts -1ns", func() {
			SimulateLossPaths(ReplicaSet{ReplicaCount: 2, Outages: perReplicaOutages(2, negative)}, 10, 0, 1)
		}},
		{"from 0 runs", func() {
			SimulateLossPaths(ReplicaSet{ReplicaCount: 2, Outages: perReplicaOutages(2, negative)}, 0, 0, 1)
		}},
		{"rate from state 0 to 1 is -1", func() { rateMatrix{{0, -1}, {0, 0}}.meanFirstPassageTime(1) }},
		{"rates to 1 of 2 states", func() { rateMatrix{{0}, {0, 0}}.meanFirstPassageTime(1) }},
	} {
		func() {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.HasPrefix(got, "markov: ") || !strings.Contains(got, c.wantMessage) {
					t.Errorf("got %q, want a panic with %q", got, c.wantMessage)
				}
			}()
			c.call()
		}()
	}
}
