package years

import (
	"cmp"
	"fmt"
	"math/rand/v2"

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
	run := make(metricValues, len(s.metrics.columns))
	copy(run, s.metrics.faultFreeValues)
	diskUsed := s.metrics.indexOf(metricname.DiskUsed)
	firstFullDisk := scenario.Forever
	for i := range s.incidentClasses {
		k := &s.incidentClasses[i]
		draws := rng.New(rng.DeriveSeed(s.layout.spec.Seed, uint64(number)), fmt.Sprintf("year/%d", i),
			cmp.Or(k.rngStreamName, k.name))
		for range s.sampleIncidentCount(k, &draws) {
			x := &k.simulatedIncidents[draws.IntN(len(k.simulatedIncidents))]
			if diskUsed >= 0 && x.metricImpacts[diskUsed] >= 1 {
				firstFullDisk = min(firstFullDisk, draws.UniformDuration(0, s.layout.spec.Duration))
			}
			for c := range run {
				if s.metrics.columns[c].aggregation == aggregateMax {
					run[c] = max(run[c], x.metricImpacts[c])
				} else {
					run[c] += x.metricImpacts[c]
				}
			}
		}
	}
	observed := s.metrics.toObservations(run)
	if firstFullDisk != scenario.Forever {
		o := &observed[s.metrics.indexOf(metricname.DiskFullAfter)]
		o.Observed = true
		o.Value = firstFullDisk.Seconds()
	}
	return result.Replication{Index: number, Observations: observed, Overloads: s.metrics.overloads}
}

// sampleIncidentCount draws how often incidents of kind k occur in one run, from a Poisson
// distribution.
func (s *Study) sampleIncidentCount(k *incidentClass, draws rand.Source) int {
	if k.expectedCountPerRun == 0 || len(k.simulatedIncidents) == 0 {
		return 0
	}
	return int(distuv.Poisson{Lambda: k.expectedCountPerRun, Src: draws}.Rand())
}
