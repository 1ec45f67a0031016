package years

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"

	"gonum.org/v1/gonum/stat/distuv"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// SampleRunResult returns a random result for the run with the given zero-based number. Each kind
// of incident occurs a random number of times. Each occurrence has the impact of a randomly chosen
// simulated incident of that kind.
func (s *Study) SampleRunResult(number int) result.Replication {
	run := s.metrics.newValues()
	copy(run, s.metrics.faultFreeValues)
	diskUsed := s.metrics.indexOf(metricname.DiskUsed)
	lossTotals := s.metrics.lossTotalsByColumn()
	firstFullDisk := scenario.Forever
	for i := range s.incidentClasses {
		k := &s.incidentClasses[i]
		draws := rng.New(rng.DeriveSeed(s.layout.spec.Seed, uint64(number)), fmt.Sprintf("year/%d", i),
			cmp.Or(k.rngStreamName, k.name))
		weights := k.weights()
		for range s.sampleIncidentCount(k, &draws) {
			x := &k.simulatedIncidents[pickWeightedRandomIndex(weights, 1, &draws)]
			if diskUsed >= 0 && x.metricImpacts[diskUsed] >= 1 {
				firstFullDisk = min(firstFullDisk, draws.UniformDuration(0, s.layout.spec.Duration))
			}
			s.metrics.addIncident(run, x, lossTotals, draws.Float64())
		}
	}
	s.addDrawnLogLosses(run, number, lossTotals)

	observed := s.metrics.toObservations(run)
	if firstFullDisk != scenario.Forever {
		o := &observed[s.metrics.indexOf(metricname.DiskFullAfter)]
		o.Observed = true
		o.Value = firstFullDisk.Seconds()
	}
	return result.Replication{Index: number, Observations: observed, Overloads: s.metrics.overloads}
}

// addDrawnLogLosses adds a random number of incidents of each calculated loss to a run, each of the mean size.
func (s *Study) addDrawnLogLosses(run metricValues, number int, lossTotals []int) {
	draws := rng.New(rng.DeriveSeed(s.layout.spec.Seed, uint64(number)), "year", "log losses")
	for l := range s.countedLogLosses() {
		frequency := slices.Max(l.incidents)
		for range int(distuv.Poisson{Lambda: frequency, Src: &draws}.Rand()) {
			uniform := draws.Float64()
			lost := s.metrics.newValues()
			for c, records := range l.records {
				if total := lossTotals[c]; total >= 0 {
					records *= lossFactor(l.incidents[total]/frequency, uniform)
				}
				lost[c] = records / frequency
			}
			s.metrics.addWithinGenerated(run, lost)
		}
	}
}

// addWithinGenerated adds losses to a run. Wiped logs can hold more records than the run has delivered, so each topic
// and producer loses at most its own. The topics and the producers still add up to the same total.
func (t *metricTable) addWithinGenerated(run, lost metricValues) {
	keys := make([]string, len(lost)) // the name up to the value of its label, for lost acknowledged records
	sums := map[string]float64{}
	for c, column := range t.columns {
		name, labels := result.SplitMetricName(column.name)
		if name != metricname.RecordsLostAcked || lost[c] == 0 {
			continue
		}

		all := t.lossOf(result.EndToEndDurability, labels)
		rounding := float64(len(all.columns))
		delivered := run[t.indexOf(metricname.RecordsGenerated+labels)] - all.valueOf(run) - rounding
		lost[c] = min(lost[c], max(0, delivered))
		keys[c], _, _ = strings.Cut(column.name, "=")
		sums[keys[c]] += lost[c]
	}

	total := math.Inf(1)
	for _, sum := range sums { // order: it takes the minimum
		total = min(total, sum)
	}

	for c, records := range lost {
		if sum := sums[keys[c]]; sum > total {
			records = records * total / sum
		}
		run[c] += records
	}
}

// sampleIncidentCount draws how often incidents of kind k occur in one run, from a Poisson
// distribution.
func (s *Study) sampleIncidentCount(k *incidentClass, draws rand.Source) int {
	if k.expectedCountPerRun == 0 || len(k.simulatedIncidents) == 0 {
		return 0
	}
	return int(distuv.Poisson{Lambda: k.expectedCountPerRun, Src: draws}.Rand())
}

// lossFactor turns a mean loss into one with the given chance. Its mean over a uniform random number is 1.
func lossFactor(chance, uniform float64) float64 {
	switch {
	case chance == 0:
		return 1
	case uniform < chance:
		return 1 / chance
	}
	return 0
}

// lossTotalsByColumn returns, for each column of lost acknowledged or truncated records, the column of its total.
// Other columns get -1.
func (t *metricTable) lossTotalsByColumn() []int {
	totals := slices.Repeat([]int{-1}, len(t.columns))
	for c, column := range t.columns {
		for _, total := range []string{metricname.RecordsLostAcked, metricname.RecordsTruncated} {
			if strings.HasPrefix(column.name, total) {
				totals[c] = t.indexOf(total)
			}
		}
	}
	return totals
}

// addIncident adds the impacts of an incident to a run. A uniform random number decides whether its losses occur.
func (t *metricTable) addIncident(run metricValues, x *incident, lossTotals []int, uniform float64) {
	impacts := x.metricImpacts
	for c, column := range t.columns {
		switch {
		case column.aggregation == aggregateMax:
			run[c] = max(run[c], impacts[c])
		case lossTotals[c] >= 0 && impacts[c] != 0:
			chance := x.chanceOfLoss(impacts[lossTotals[c]])
			run[c] += float64(lossFactor(chance, uniform) * impacts[c])
		default:
			run[c] += impacts[c]
		}
	}
}
