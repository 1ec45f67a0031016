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

// secondFailureDrawCount is how many second failures are drawn for each single incident. The trials are
// cheap, because they are not simulated.
const secondFailureDrawCount = 200

// A doubleFailure is an incident of two overlapping failures, with its expected number per run.
type doubleFailure struct {
	incident
	expectedCountPerRun                               float64
	firstIncidentClassIndex, secondIncidentClassIndex int // indexes of the two failures in Study.incidentClasses
}

// addDoubleFailures adds incidents in which a second failure starts before the brokers of the first
// have caught up. It covers the cases where both failures affect the same replica set and one
// replica survives. It estimates their frequency and simulates some of them.
//
// If producers are unaffected by two missing replicas, a double failure has the same impact as its
// two failures separately, and nothing is added.
func (s *Study) addDoubleFailures(ctx context.Context) error {
	if !s.layout.rejectsWritesWithTwoReplicasDown() {
		return nil
	}
	rates := make([]float64, s.singleFailureClassCount)
	total := 0.0
	for i := range rates {
		rates[i] = s.incidentClasses[i].expectedCountPerRun / float64(s.layout.spec.Duration)
		total += rates[i]
	}
	var pairs []doubleFailure
	frequency := 0.0
	for i := range rates {
		for n := range s.incidentClasses[i].simulatedIncidents {
			found := s.sampleOverlappingFailures(i, n, rates, total)
			for _, p := range found {
				frequency += p.expectedCountPerRun
			}
			pairs = append(pairs, found...)
		}
	}
	if len(pairs) == 0 {
		return nil
	}
	k := incidentClass{
		name:                   "two overlapping failures",
		rngStreamName:          "two at a time",
		expectedCountPerRun:    frequency,
		frequencyRelativeError: 2 / math.Sqrt(float64(len(pairs))),
		cannotLoseAckedRecords: s.layout.allWritersUseAcksAll(),
	}
	err := s.sampleAndAddIncidentClass(ctx, &k, func(n int) []incident {
		var chosen []incident
		for _, p := range systematicSample(pairs, func(p *doubleFailure) float64 { return p.expectedCountPerRun }, n,
			s.layout.spec.Seed) {
			chosen = append(chosen, p.incident)
		}
		return chosen
	})
	if err != nil {
		return err
	}
	// Subtract each pair from the frequencies of its single failures, to avoid counting them twice.
	for i := range pairs {
		for _, fault := range []int{pairs[i].firstIncidentClassIndex, pairs[i].secondIncidentClassIndex} {
			s.incidentClasses[fault].expectedCountPerRun = max(0,
				s.incidentClasses[fault].expectedCountPerRun-pairs[i].expectedCountPerRun)
		}
	}
	return nil
}

// rejectsWritesWithTwoReplicasDown reports whether the writes of some acks=all producer are rejected when
// two of a partition's three or more replicas are down.
func (l *clusterLayout) rejectsWritesWithTwoReplicasDown() bool {
	return slices.ContainsFunc(l.spec.Producers, func(p scenario.Producer) bool {
		return p.Config.Acks == scenario.AcksAll && slices.ContainsFunc(p.TopicIndexes(), func(t int) bool {
			topic := &l.spec.Topics[t]
			return topic.ReplicationFactor > 2 && topic.Config.MinInsyncReplicas > topic.ReplicationFactor-2
		})
	})
}

// sampleOverlappingFailures generates second failures at random times during one simulated single
// failure. It returns the pairs that affect the same replica set at the same time.
func (s *Study) sampleOverlappingFailures(first, n int, rates []float64, total float64) []doubleFailure {
	x := &s.incidentClasses[first].simulatedIncidents[n]
	if len(x.outages) == 0 {
		return nil
	}
	from, to := x.outages[0].From, sim.Time(0)
	for _, o := range x.outages {
		to = max(to, o.From.Add(outageDuration(o)))
	}
	affected := x.affectedBrokers()
	placed := slices.DeleteFunc(slices.Clone(s.layout.replicaPlacementsByRun[x.runIndex]), func(replicas []int) bool {
		return countReplicasOn(replicas, affected) == 0
	})
	draws := rng.New(s.layout.spec.Seed, fmt.Sprintf("year/fault %d/%d", first, n), "second ones")
	trialFrequency := s.incidentClasses[first].expectedCountPerRun /
		float64(len(s.incidentClasses[first].simulatedIncidents)) * float64(to.Sub(from)) * total /
		secondFailureDrawCount
	var found []doubleFailure
	for range secondFailureDrawCount {
		second := pickWeightedRandomIndex(rates, total, &draws)
		at := from.Add(draws.UniformDuration(0, to.Sub(from)))
		faults := s.layout.sampleFaultsOfFailure(s.incidentClasses[second].faultIndexes[0], at.Sub(0),
			draws.IntN(s.SamplesPerIncidentClass), &draws)
		if !s.layout.isSurvivableOverlap(x.outages, faults, at, placed) {
			continue
		}
		combined := slices.Concat(x.faults, faults)
		slices.SortStableFunc(combined, func(a, b scenario.Fault) int { return int(a.At - b.At) })
		found = append(found, doubleFailure{
			incident{faults: combined, runIndex: x.runIndex}, trialFrequency, first, second,
		})
	}
	return found
}

// isSurvivableOverlap reports whether faults affect a partition that is already missing a replica,
// without taking the last replica of any such partition.
func (l *clusterLayout) isSurvivableOverlap(
	outages []flow.Outage,
	faults []scenario.Fault,
	at sim.Time,
	placed [][]int,
) bool {
	down := make(map[int]bool)
	affected := make(map[int]bool)
	for _, o := range outages {
		if o.From <= at && at < o.From.Add(max(outageDuration(o), time.Second)) {
			for _, b := range o.Brokers {
				down[int(b)] = true
			}
		}
	}
	for i := range faults {
		for _, b := range l.brokersOf(&faults[i].Target) {
			affected[b] = !down[b]
		}
	}
	overlaps := false
	for _, replicas := range placed {
		newlyDown := countReplicasOn(replicas, affected)
		if newlyDown == 0 {
			continue
		}
		alreadyDown := countReplicasOn(replicas, down)
		if alreadyDown > 0 && alreadyDown+newlyDown == len(replicas) {
			return false // Exclude the loss of all replicas, because addAllReplicasLostIncidents counts it.
		}
		overlaps = overlaps || alreadyDown > 0
	}
	return overlaps
}

// countReplicasOn returns how many of a partition's replicas are on the given brokers.
func countReplicasOn(replicas []int, brokers map[int]bool) int {
	n := 0
	for _, b := range replicas {
		if brokers[b] {
			n++
		}
	}
	return n
}

// pickWeightedRandomIndex returns a random index into rates, with a probability proportional to its
// rate.
func pickWeightedRandomIndex(rates []float64, total float64, draws *rng.Stream) int {
	remaining := draws.Float64() * total
	for i, r := range rates {
		remaining -= r
		if remaining < 0 {
			return i
		}
	}
	return len(rates) - 1
}

// systematicSample selects n items, each with a frequency proportional to its weight, so that all
// selected items count equally.
func systematicSample[T any](items []T, weight func(*T) float64, n int, seed uint64) []T {
	total := 0.0
	for i := range items {
		total += weight(&items[i])
	}
	draws := rng.New(seed, "year", "choice")
	next := draws.Float64() * total / float64(n)
	cumulative := 0.0
	var chosen []T
	for i := range items {
		for cumulative += weight(&items[i]); len(chosen) < n && next < cumulative; next += total / float64(n) {
			chosen = append(chosen, items[i])
		}
	}
	return chosen
}
