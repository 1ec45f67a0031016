package models_test

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
)

// Each group processes the released backlog within 10 ms, and lag is measured every 50 ms. At most a fifth
// of the runs therefore see its age. More than 6 of 12 runs do so with a probability of 0.4 %.
func TestReleasedBacklogRarelyShowsAsLag(t *testing.T) {
	spec, set := runRegressionScenario(t, "fast-consumers-hide-a-released-backlog")
	for _, g := range spec.Groups {
		peaks := lagPeakSeconds(t, set, g.Name)
		hidden := slices.DeleteFunc(slices.Clone(peaks), func(seconds float64) bool { return !(seconds < 30) })
		if len(hidden) < 6 {
			t.Errorf("group %s has the lag peaks %.3g s; want at least 6 below 30 s", g.Name, peaks)
		}
	}
}

// A backlog of 30 MB takes more than 100 ms to pass the default socket buffers between zones. The lag
// measurement in the first 50 ms therefore finds the newer half of the 60 s in every run.
func TestLargeReleasedBacklogAlwaysShowsAsLag(t *testing.T) {
	spec, set := runRegressionScenario(t, "fast-consumers-hide-a-released-backlog",
		"runs=4", "cluster.racks=3", "cluster.hardware=m6i.2xlarge", "producers.app.record_size=100 KB")
	for _, g := range spec.Groups {
		if peaks := lagPeakSeconds(t, set, g.Name); !(slices.Min(peaks) > 28) {
			t.Errorf("group %s has the lag peaks %.3g s; want all above 28 s", g.Name, peaks)
		}
	}
}

// lagPeakSeconds returns the highest lag.time of a group in each run.
func lagPeakSeconds(t *testing.T, set *result.Set, group string) []float64 {
	t.Helper()
	i := slices.IndexFunc(set.Metrics, func(m result.Metric) bool { return m.Name == "lag.time{group="+group+"}" })
	if i < 0 {
		t.Fatalf("group %s has no lag.time", group)
	}
	return set.Metrics[i].PerRunValues("max")
}
