package years

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// sampleWithoutSimulation applies the rules of allocation and stopping to one class with the given losses.
func sampleWithoutSimulation(seed uint64, loss func(samplePoint) float64) meanWithConfidenceInterval {
	s := &Study{layout: clusterLayout{spec: &scenario.Spec{Seed: seed}}}
	s.metrics.columns = []metricColumn{{metricname.RecordsLostBuffer, aggregateSum, 0}}
	s.metrics.faultFreeValues = metricValues{0}
	s.incidentClasses = []incidentClass{{expectedCountPerRun: 1, strata: durationStrata}}
	k := &s.incidentClasses[0]
	k.incidentAt = func(p samplePoint) (x incident) {
		x.metricImpacts = metricValues{loss(p)}
		return x
	}
	q := s.metrics.measureOfColumn(0)
	targets := []precisionTarget{{q, func(mean float64) float64 { return targetRelativeError * mean }}}
	for counts := k.proportionalCounts(6); ; {
		k.simulatedIncidents = append(k.simulatedIncidents, s.layout.missingIncidents(k, counts)...)
		sources := s.sourcesOfExcessError(targets)
		if len(sources) == 0 {
			return s.expectedPerRun(q)
		}
		counts = s.allocate(sources)[0]
	}
}

// The losses depend on a heavy-tailed duration, on the time of day and on skewed noise. With 200 seeds, a coverage of
// 95 % has a standard error of 1.5 %, and the mean has one of 0.7 %. Stopping at a precision biases it slightly.
func TestAdaptiveSampleCoversTrueLoss(t *testing.T) {
	t.Parallel()
	const seeds = 200
	d := scenario.RandomDuration{
		Distribution: scenario.LognormalDistribution, Median: time.Minute, P99: 15 * time.Minute,
	}
	for name, ofDuration := range map[string]func(float64) float64{ // Each has a mean of 1.
		"constant":     func(float64) float64 { return 1 },
		"proportional": func(p float64) float64 { return failures.DowntimeQuantile(&d)(p) / d.MeanDowntimeNanos() },
		"long only":    func(p float64) float64 { return 200 * max(0, p-0.9) },
	} {
		covered := 0
		mean := 0.0
		for seed := range uint64(seeds) {
			e := sampleWithoutSimulation(seed, func(p samplePoint) float64 {
				draws := rng.New(rng.DeriveSeed(seed, uint64(p.draw)), "losses", "test") // The strata share this noise.
				return ofDuration(p.quantile) * (1 + math.Cos(2*math.Pi*p.phase)*2/3) * (draws.Exp() + draws.Exp()) / 2
			})
			mean += e.mean / seeds
			if e.low <= 1 && 1 <= e.high {
				covered++
			}
		}
		t.Logf("%s: %d of %d intervals contain 1, and the mean is %.3f", name, covered, seeds, mean)
		if covered < 0.9*seeds || !(math.Abs(mean-1) <= 0.05) {
			t.Errorf("%s: the estimate is biased, or its interval is too narrow", name)
		}
	}
}

// Both strata lose 1 or 3 records in the same two samples, so their mean has the standard error of one stratum, 1.
// Independent samples would give 1/√2.
func TestSharedSamplesCountOnce(t *testing.T) {
	t.Parallel()
	s := Study{
		layout:  clusterLayout{spec: new(scenario.Spec)},
		metrics: metricTable{columns: make([]metricColumn, 1)},
	}
	k := incidentClass{strata: []stratum{{to: 0.5}, {from: 0.5, to: 1}}}
	k.incidentAt = func(p samplePoint) (x incident) {
		x.metricImpacts = metricValues{float64(1 + 2*p.draw)}
		return x
	}
	k.simulatedIncidents = s.layout.missingIncidents(&k, []int{2, 2})

	e, _ := s.estimateImpact(&k, s.metrics.measureOfColumn(0))
	if !(math.Abs(e.Variance()-1) < 1e-9) || k.trialCount() != 2 {
		t.Errorf("got a variance of %g from %d trials, want 1 from 2", e.Variance(), k.trialCount())
	}
	if _, bound := k.estimate(s.metrics.measureOfColumn(0), []float64{4, 4}); bound != 4 {
		t.Errorf("the bound of both strata is %g, want that of each, 4", bound)
	}
}

func TestYearlyLossIsFrequencyTimesImpact(t *testing.T) {
	t.Parallel()
	var s Study
	s.metrics.columns = []metricColumn{{metricname.RecordsLostBuffer, aggregateSum, 0}}
	s.metrics.faultFreeValues = metricValues{7}
	for _, c := range []struct{ frequency, loss float64 }{{24, 10}, {0.25, 4000}} {
		var x incident
		x.metricImpacts = metricValues{c.loss}
		s.incidentClasses = append(s.incidentClasses, incidentClass{
			expectedCountPerRun: c.frequency, strata: []stratum{{to: 1}}, simulatedIncidents: []incident{x},
		})
	}

	const want = 7 + 24*10 + 0.25*4000
	if got := s.harmPerRun(s.metrics.measureOfColumn(0)).Mean; got != want {
		t.Errorf("got %g lost records, want %g", got, want)
	}
}

func TestStrataAreWeightedByTheirShares(t *testing.T) {
	t.Parallel()
	s := Study{metrics: metricTable{columns: make([]metricColumn, 1)}}
	k := incidentClass{strata: []stratum{{to: 0.75}, {from: 0.75, to: 1}}, simulatedIncidents: make([]incident, 2)}
	for h, impact := range []float64{4, 100} {
		k.simulatedIncidents[h].stratum = h
		k.simulatedIncidents[h].metricImpacts = metricValues{impact}
	}

	const want = 0.75*4 + 0.25*100
	if got, _ := s.estimateImpact(&k, s.metrics.measureOfColumn(0)); got.Mean != want {
		t.Errorf("the mean impact is %g, want %g", got.Mean, want)
	}
}

func TestQuantilesFollowFrequenciesAndDurations(t *testing.T) {
	t.Parallel()
	at := byQuantile([]int{3, 1, 2}, func(i *int) float64 { return float64(*i) },
		func(i *int) time.Duration { return time.Duration(*i) })
	for quantile, want := range map[float64]int{0.16: 1, 0.17: 2, 0.49: 2, 0.51: 3, 1: 3} {
		if got := *at(quantile); got != want {
			t.Errorf("quantile %v is %d, want %d", quantile, got, want)
		}
	}
}
