package models_test

import (
	"math"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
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

// A member needs 16 ms for the records that a partition has appended, so a measurement every 50 ms misses those of all
// four partitions in (1 - 16/50)^4 = 21 % of the runs. The other runs show the whole 240 s. The count of 40 runs is
// outside 2 to 16 with a probability of 0.3 %.
func TestLagMeasurementSeesAppendedRecordsOfEachPartitionIndependently(t *testing.T) {
	t.Parallel()
	_, set := runRegressionScenario(t, "appended-records-outlive-their-producers", "consumers.g.processing=1ms")

	peaks := lagPeakSeconds(t, set, "g")
	missed := slices.DeleteFunc(slices.Clone(peaks), func(seconds float64) bool { return seconds > 235 })
	if len(missed) < 2 || len(missed) > 16 {
		t.Errorf("the lag peaks are %.3g s; want 2 to 16 of them below 235 s", peaks)
	}
}

// Fast members clear the appended records within one step, so only the measurement after the outage shows them. The
// metric, the time series and the waits must all have that peak. The tolerance of 1 % is the precision of a sketch.
func TestPeakAfterOutageReachesMetricsSeriesAndWaits(t *testing.T) {
	t.Parallel()
	for _, protocol := range []string{"eager", "share"} {
		_, set := runRegressionScenario(t, "appended-records-outlive-their-producers",
			"runs=10", "consumers.g.processing=0.2ms", "consumers.g.protocol="+protocol)

		for _, name := range []string{"lag.time{group=g}", "lag.records{group=g}"} {
			series, ok := set.SeriesByName(name)
			if !ok {
				t.Fatalf("%s: no series %s", protocol, name)
			}
			plotted := series.Max[series.PeakIndex()]
			peak := slices.Max(metricValuesPerRun(t, set, name))
			if !(math.Abs(plotted/peak-1) <= 0.01) {
				t.Errorf("%s: %s peaks at %g, but its series at %g", protocol, name, peak, plotted)
			}
		}

		w := set.MeasuredWait("lag.time{group=g}", wait.Max)
		if w == nil || !(w.Seconds > 235) || !(math.Abs(w.Parts.Total()/w.Seconds-1) <= 0.01) {
			t.Errorf("%s: the peak lag has the wait %+v; want parts that add up to 240 s", protocol, w)
		}
	}
}

// The four partitions of broker 1 receive 1 record/s until their ISRs shrink, which takes 30 to 45 s. No more can be
// in their logs, although a sample has a higher rate.
func TestPhantomRecordsAreLimitedByTheirRate(t *testing.T) {
	t.Parallel()
	_, set := runRegressionScenario(t, "appended-records-outlive-their-producers", "runs=10", "producers.p.rate=6/s")

	phantoms := metricValuesPerRun(t, set, "records.phantom")
	if !(slices.Min(phantoms) > 0) || !(slices.Max(phantoms) <= 46) {
		t.Errorf("the runs have %v phantom records; want 1 to 46", phantoms)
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
