package years

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// trials is how many second failures are tried on each single incident. They cost nothing.
const trials = 200

// A pair is a failure that meets another one, and how often that comes in a run.
type pair struct {
	incident
	often         float64
	first, second int // random faults
}

// addPairs finds how often a failure comes while another one's brokers still lack something, in a
// replica set that both hit and neither takes whole; and simulates some of them.
//
// Where two copies less change nothing for writers, a pair costs what its failures cost one by one.
func (s *Study) addPairs(ctx context.Context) error {
	if !s.setup.needsTwo() {
		return nil
	}
	rates, all := make([]float64, s.singles), 0.0
	for i := range rates {
		rates[i] = s.kinds[i].often / float64(s.setup.spec.Duration)
		all += rates[i]
	}
	var pairs []pair
	often := 0.0
	for i := range rates {
		for n := range s.kinds[i].examples {
			found := s.meetings(i, n, rates, all)
			for _, p := range found {
				often += p.often
			}
			pairs = append(pairs, found...)
		}
	}
	if len(pairs) == 0 {
		return nil
	}
	k := kind{what: "two at a time", often: often, rough: 2 / math.Sqrt(float64(len(pairs))), sure: s.setup.confirmed()}
	err := s.refine(ctx, &k, func(n int) []incident {
		var chosen []incident
		for _, p := range choose(pairs, func(p *pair) float64 { return p.often }, n, s.setup.spec.Seed) {
			chosen = append(chosen, p.incident)
		}
		return chosen
	})
	if err != nil {
		return err
	}
	for i := range pairs { // they are no single incidents any more
		for _, fault := range []int{pairs[i].first, pairs[i].second} {
			s.kinds[fault].often = max(0, s.kinds[fault].often-pairs[i].often)
		}
	}
	return nil
}

// needsTwo says whether some producer is refused where two copies are away.
func (s *setup) needsTwo() bool {
	return slices.ContainsFunc(s.spec.Producers, func(p scenario.Producer) bool {
		return p.Config.Acks == scenario.AcksAll && slices.ContainsFunc(p.Writes(), func(t int) bool {
			topic := &s.spec.Topics[t]
			return topic.ReplicationFactor > 2 && topic.Config.MinInsyncReplicas > topic.ReplicationFactor-2
		})
	})
}

// meetings tries failures of all kinds at random times of a single incident.
func (s *Study) meetings(first, n int, rates []float64, all float64) []pair {
	x := &s.kinds[first].examples[n]
	if len(x.outages) == 0 {
		return nil
	}
	from, to := x.outages[0].From, sim.Time(0)
	for _, o := range x.outages {
		to = max(to, o.From.Add(lasting(o)))
	}
	hit := x.hit()
	placed := slices.DeleteFunc(slices.Clone(s.setup.placements[x.number]), func(replicas []int) bool { return shared(replicas, hit) == 0 })
	draws := rng.New(s.setup.spec.Seed, fmt.Sprintf("year/fault %d/%d", first, n), "second ones")
	each := s.kinds[first].often / float64(len(s.kinds[first].examples)) * float64(to.Sub(from)) * all / trials
	var found []pair
	for range trials {
		second, at := pick(rates, all, &draws), from.Add(draws.UniformDuration(0, to.Sub(from)))
		faults := s.setup.failure(s.kinds[second].of[0], at.Sub(0), draws.IntN(s.Incidents), &draws)
		if !s.setup.meet(x.outages, faults, at, placed) {
			continue
		}
		together := slices.Concat(x.faults, faults)
		slices.SortStableFunc(together, func(a, b scenario.Fault) int { return int(a.At - b.At) })
		found = append(found, pair{incident{faults: together, number: x.number}, each, first, second})
	}
	return found
}

// meet says whether faults hit a partition that lacks a copy already, and leave it another one.
func (s *setup) meet(outages []flow.Outage, faults []scenario.Fault, at sim.Time, placed [][]int) bool {
	down, hit := make(map[int]bool), make(map[int]bool)
	for _, o := range outages {
		if o.From <= at && at < o.From.Add(max(lasting(o), time.Second)) {
			for _, b := range o.Brokers {
				down[int(b)] = true
			}
		}
	}
	for i := range faults {
		for _, b := range s.brokersOf(&faults[i].Target) {
			hit[b] = !down[b]
		}
	}
	common := false
	for _, replicas := range placed {
		now := shared(replicas, hit)
		if now == 0 {
			continue
		}
		before := shared(replicas, down)
		if before > 0 && before+now == len(replicas) {
			return false // addWhole's
		}
		common = common || before > 0
	}
	return common
}

// shared is how many of a partition's copies stand on some brokers.
func shared(replicas []int, brokers map[int]bool) int {
	n := 0
	for _, b := range replicas {
		if brokers[b] {
			n++
		}
	}
	return n
}

// pick draws one of some rates.
func pick(rates []float64, all float64, draws *rng.Stream) int {
	left := draws.Float64() * all
	for i, r := range rates {
		if left -= r; left < 0 {
			return i
		}
	}
	return len(rates) - 1
}

// choose takes n of some things, each as often as its weight says, so that all of them count the same
// (systematic sampling).
func choose[T any](things []T, weight func(*T) float64, n int, seed uint64) []T {
	all := 0.0
	for i := range things {
		all += weight(&things[i])
	}
	draws := rng.New(seed, "year", "choice")
	next, passed := draws.Float64()*all/float64(n), 0.0
	var chosen []T
	for i := range things {
		for passed += weight(&things[i]); len(chosen) < n && next < passed; next += all / float64(n) {
			chosen = append(chosen, things[i])
		}
	}
	return chosen
}
