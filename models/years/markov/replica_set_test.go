package markov

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/sim/rng"
)

func TestSameSeedGivesSameEstimate(t *testing.T) {
	set := knownLossRateCases()[1].replicaSet
	first := set.simulateLossRate(1000, 0, 7, nil)
	again := set.simulateLossRate(1000, 0, 7, nil)
	other := set.simulateLossRate(1000, 0, 8, nil)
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
	messages := golden.NewMessages(t)
	with := func(o Outage) func() {
		return func() { SimulateLossPaths(ReplicaSet{ReplicaCount: 2, Outages: []Outage{o}}, 10, 0, 1) }
	}
	negative := Outage{RatePerYear: 1, DrawDuration: func(*rng.Stream) time.Duration { return -1 }}
	for _, c := range []struct {
		name string
		call func()
	}{
		{"no replicas", func() { SimulateLossPaths(ReplicaSet{}, 10, 0, 1) }},
		{"replica out of range", with(Outage{Replicas: []int{2}, RatePerYear: 1, MeanDuration: 1})},
		{"outage of no replica", with(Outage{RatePerYear: 1, MeanDuration: 1})},
		{"no duration", with(Outage{Replicas: []int{0}, RatePerYear: 1})},
		{"NaN rate", with(Outage{Replicas: []int{0}, RatePerYear: math.NaN(), MeanDuration: 1})},
		{"negative duration", func() {
			SimulateLossPaths(ReplicaSet{ReplicaCount: 2, Outages: perReplicaOutages(2, negative)}, 10, 0, 1)
		}},
		{"no runs", func() {
			SimulateLossPaths(ReplicaSet{ReplicaCount: 2, Outages: perReplicaOutages(2, negative)}, 0, 0, 1)
		}},
		{"negative rate", func() { rateMatrix{{0, -1}, {0, 0}}.meanFirstPassageTime(1) }},
		{"short row", func() { rateMatrix{{0}, {0, 0}}.meanFirstPassageTime(1) }},
	} {
		func() {
			defer func() {
				got := fmt.Sprint(recover())
				if !strings.HasPrefix(got, "markov: ") {
					t.Errorf("%s: got %q, want a panic that names the package", c.name, got)
				}
				messages.Check(t, c.name, got)
			}()
			c.call()
		}()
	}
}
