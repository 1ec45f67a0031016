package models_test

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/result"
)

// Each group processes the released backlog within 10 ms, and lag is measured every 50 ms. At most a fifth
// of the runs therefore see its age. More than 6 of 12 runs do so with a probability of 0.4 %.
func TestReleasedBacklogRarelyShowsAsLag(t *testing.T) {
	effort.SkipIfShort(t)
	spec, set := runRegressionScenario(t, "fast-consumers-hide-a-released-backlog")
	for _, g := range spec.Groups {
		i := slices.IndexFunc(set.Metrics, func(m result.Metric) bool { return m.Name == "lag.time{group="+g.Name+"}" })
		if i < 0 {
			t.Fatalf("group %s has no lag.time", g.Name)
		}
		peaks := set.Metrics[i].PerRunValues("max")
		if hidden := slices.DeleteFunc(slices.Clone(peaks), func(seconds float64) bool { return !(seconds < 30) }); len(hidden) < 6 {
			t.Errorf("group %s has the lag peaks %.3g s; want at least 6 below 30 s", g.Name, peaks)
		}
	}
}
