package years

import (
	"fmt"
	"math/rand/v2"

	"gonum.org/v1/gonum/stat/distuv"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Run draws the replication with the given zero-based number. Each class occurs a random number of
// times, and each occurrence has the impact of a randomly chosen sample incident.
func (s *Study) Run(number int) result.Replication {
	run := make(metricValues, len(s.table.columns))
	copy(run, s.table.baseline)
	for i := range s.classes {
		k := &s.classes[i]
		draws := rng.New(rng.DeriveSeed(s.setup.spec.Seed, uint64(number)), fmt.Sprintf("year/%d", i), k.name)
		for range s.drawIncidentCount(k, &draws) {
			x := &k.samples[draws.IntN(len(k.samples))]
			for c := range run {
				if s.table.columns[c].aggregation == aggregateMax {
					run[c] = max(run[c], x.impact[c])
				} else {
					run[c] += x.impact[c]
				}
			}
		}
	}
	return result.Replication{Index: number, Observations: s.table.observations(run)}
}

// drawIncidentCount draws the Poisson-distributed number of incidents of a class in one run.
func (s *Study) drawIncidentCount(k *incidentClass, draws rand.Source) int {
	if k.frequency == 0 || len(k.samples) == 0 {
		return 0
	}
	return int(distuv.Poisson{Lambda: k.frequency, Src: draws}.Rand())
}
