package years

import (
	"fmt"
	"math/rand/v2"

	"gonum.org/v1/gonum/stat/distuv"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Run is replication number (from 0): as many incidents of each kind as chance gives, each of which
// costs what one of the simulated ones did.
func (s *Study) Run(number int) result.Replication {
	run := make(counts, len(s.table.columns))
	copy(run, s.table.quiet)
	for i := range s.kinds {
		k := &s.kinds[i]
		draws := rng.New(rng.Derive(s.setup.spec.Seed, uint64(number)), fmt.Sprintf("year/%d", i), k.what)
		for range s.times(k, &draws) {
			x := &k.examples[draws.IntN(len(k.examples))]
			for c := range run {
				if s.table.columns[c].rule == worst {
					run[c] = max(run[c], x.cost[c])
				} else {
					run[c] += x.cost[c]
				}
			}
		}
	}
	return result.Replication{Index: number, Observations: s.table.observations(run)}
}

// times is how often a kind comes in one run.
func (s *Study) times(k *kind, draws rand.Source) int {
	if k.often == 0 || len(k.examples) == 0 {
		return 0
	}
	return int(distuv.Poisson{Lambda: k.often, Src: draws}.Rand())
}
