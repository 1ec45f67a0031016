package result_test

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

func TestBuilderRejectsUnaccountedRecords(t *testing.T) {
	t.Parallel()
	b := result.NewBuilder(resulttest.NewExampleHeader())
	good := resulttest.NewRunBuilder().WithRecordCount("delivered", 90).WithRecordCount("lost.expired",
		7).WithRecordCount("in_flight_at_end", 3).WithRecordCount("acked", 95)
	if err := b.Add(good.Build(0)); err != nil {
		t.Fatal(err)
	}
	err := b.Add(good.WithRecordCount("generated", 101).Build(1))
	if err == nil {
		t.Fatal("no error")
	}
	golden.NewMessages(t).Check(t, "one record too many", err.Error())
	if n := b.Build().Replications; n != 1 {
		t.Errorf("%d replications after a refusal, want 1", n)
	}
}

// withoutObservation returns r with the named observation removed.
func withoutObservation(r result.Replication, name string) result.Replication {
	r.Observations = slices.DeleteFunc(r.Observations, func(o result.Observation) bool { return o.Name == name })
	return r
}

func TestBuilderRejectsInvalidRuns(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	run := func() *resulttest.RunBuilder {
		return resulttest.NewRunBuilder().WithRecordCount("delivered", 1).WithValue("produce.stall", 2)
	}
	header := resulttest.NewExampleHeader()
	header.Grid = result.Grid{Step: time.Second, Count: 2}
	// name: made up
	series := func(values ...float64) *resulttest.RunBuilder { return run().WithSeries("rate", values...) }
	for _, c := range []struct {
		name          string
		first, second result.Replication
	}{
		{"an index that does not grow", series(1, 2).Build(4), series(1, 2).Build(4)},
		{
			"another number of observations",
			series(1, 2).Build(0),
			withoutObservation(series(1, 2).Build(1), "produce.stall"),
		},
		{
			"another observation",
			series(1, 2).Build(0),
			withoutObservation(series(1, 2).WithValue("fencings", 0).Build(1), "produce.stall"),
		},
		{"a series off the grid", series(1, 2).Build(0), series(1, 2, 3).Build(1)},
		{
			"a missing end of records",
			withoutObservation(series(1, 2).Build(0), "records.lost.skipped"),
			result.Replication{},
		},
		{"half a record", series(1, 2).WithRecordCount("lost.buffer", 0.5).Build(0), result.Replication{}},
		// name: unknown on purpose
		{"an unknown metric", series(1, 2).WithValue("produce.lateness", 1).Build(0), result.Replication{}},
		{"a derived metric", series(1, 2).WithValue("durability.acked.nines", 1).Build(0), result.Replication{}},
		{
			"a metric twice",
			series(1, 2).WithValue("fencings", 1).WithValue("fencings", 1).Build(0),
			result.Replication{},
		},
		{"a series twice", series(1, 2).WithSeries("rate", 1, 2).Build(0), result.Replication{}}, // name: made up
		{"an infinite gauge", series(1, 2).WithValue("lag.drain", math.Inf(1)).Build(0), result.Replication{}},
		{"a ratio above 1", series(1, 2).WithRatio("produce.availability", 3, 2).Build(0), result.Replication{}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			b := result.NewBuilder(header)
			err := b.Add(c.first)
			if c.second.Observations != nil {
				if err != nil {
					t.Fatal(err)
				}
				err = b.Add(c.second)
			}
			if err == nil {
				t.Fatal("no error")
			}
			messages.Check(t, c.name, err.Error())
		})
	}
}

func TestBuilderSummarizesEachMetricKind(t *testing.T) {
	t.Parallel()
	var all []*resulttest.RunBuilder
	for i := range 4 {
		r := resulttest.NewRunBuilder().WithValue("fencings", float64(i)).WithRatio("produce.availability",
			float64(3*i), float64(4*i))
		if i == 2 {
			r.WithValue("lag.drain", math.NaN()).WithDistribution("leader.failover")
		} else {
			r.WithValue("lag.drain", 10*float64(i)).WithDistribution("leader.failover", int64(i+1)*1e9, int64(i+1)*3e9)
		}
		all = append(all, r)
	}
	s := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), all...)

	// The values 0, 1, 2, 3 have mean 1.5 and standard error 0.645497. Student's t with 3 degrees
	// of freedom is 3.182446. The interval is clamped at 0 because a count cannot be negative.
	if m := mustMetric(t, s, "fencings"); m.Kind != result.Count || m.Mean != 1.5 || m.CI95.Low != 0 ||
		!approxEqual(m.CI95.High, 3.554260) {
		t.Errorf("count: %v %v", m.Mean, m.CI95)
	}
	// The values 0, 10, 30 have mean 13.3333 and standard error 8.819171. Student's t with 2
	// degrees of freedom is 4.302653.
	if m := mustMetric(t, s, "lag.drain"); !approxEqual(m.Mean, 13.333333) || !approxEqual(m.CI95.High, 51.279166) ||
		!math.IsNaN(m.PerRunValues("value")[2]) {
		t.Errorf("gauge with a gap: %v %v %v", m.Mean, m.CI95, m.PerRunValues("value"))
	}
	// The first run's ratio is 0/0 and counts as not observed. The ratios of the other runs are all
	// 3/4.
	if m := mustMetric(t, s, "produce.availability"); m.Mean != 0.75 || !math.IsNaN(m.PerRunValues("value")[0]) ||
		m.CI95 != (result.Interval{Low: 0.75, High: 0.75}) {
		t.Errorf("ratio: %v %v %v", m.Mean, m.CI95, m.PerRunValues("value"))
	}
	m := mustMetric(t, s, "leader.failover")
	// The values 1, 3, 2, 6, 4, 12 s have mean 28/6. Each run has two values, so its expected sum
	// is 9.3333. The residuals of the actual sums 4, 8 and 16 have a standard error of 3.527668, or
	// half of that per value.
	if !approxEqual(m.Mean, 28.0/6) || !approxEqual(m.CI95.High, 28.0/6+4.302653*3.527668/2) || m.CI95.Low != 0 {
		t.Errorf("distribution: %v %v", m.Mean, m.CI95)
	}
	if got := m.PerRunValues("max"); got[0] != 3 || got[1] != 6 || !math.IsNaN(got[2]) || got[3] != 12 {
		t.Errorf("max samples, in seconds: %v", got)
	}
	if q := m.Quantiles[len(m.Quantiles)-1]; q.P != 1 || q.Value != 12 {
		t.Errorf("last quantile: %+v, want the maximum 12 s", q)
	}
}

func TestRecordCountsHaveMeansAndTotals(t *testing.T) {
	t.Parallel()
	s := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), runsWithLoss(4, 1000, 0, 40)...)
	for _, e := range s.Ledger {
		switch e.Name {
		case "records.generated":
			if e.Mean != 40000 || e.Total != 160000 {
				t.Errorf("generated: %+v", e)
			}
		case "records.lost.acked":
			if e.Mean != 10 || e.Total != 40 {
				t.Errorf("lost: %+v", e)
			}
		}
	}
	if len(s.Ledger) != len(result.RecordCountMetricNames) {
		t.Errorf("%d entries of %d", len(s.Ledger), len(result.RecordCountMetricNames))
	}
}

func TestBuilderAggregatesSeriesAndWarnings(t *testing.T) {
	t.Parallel()
	h := resulttest.NewExampleHeader()
	h.Grid = result.Grid{Start: time.Second, Step: 500 * time.Millisecond, Count: 3}
	nan := math.NaN()
	s := resulttest.NewResultSet(t, h,
		// name: made up
		resulttest.NewRunBuilder().WithSeries("b", 1, nan, nan).WithSeries("a", 0, 0,
			0).WithWarning("same").WithWarning("same").WithWarning("once"),
		// name: made up
		resulttest.NewRunBuilder().WithSeries("b", 4, 2, nan).WithSeries("a", 0, 0, 0).WithWarning("same"))
	if s.Series[0].Name != "a" || s.Series[1].Name != "b" { // name: made up
		t.Fatalf("series %+v, want them by name", s.Series)
	}
	b := s.Series[1]
	if b.Mean[0] != 2.5 || b.Min[0] != 1 || b.Max[0] != 4 || b.Mean[1] != 2 || !math.IsNaN(b.Max[2]) {
		t.Errorf("series %+v", b)
	}
	golden.NewMessages(t).Check(t, "warnings", strings.Join(diag.Texts(s.Warnings), "\n"))
}

// TestMergingSketchesPreservesQuantiles adds enough replications to make the Builder merge its
// sketches, and checks that the pooled quantiles equal those of a single sketch of all values.
func TestMergingSketchesPreservesQuantiles(t *testing.T) {
	t.Parallel()
	b := result.NewBuilder(resulttest.NewExampleHeader())
	reference := new(stats.Sketch)
	stream := rng.New(1, "pooling", "values")
	for i := range 1500 {
		v := int64(stream.Uint64N(1500)) * 1e6
		reference.Add(v, 1)
		if err := b.Add(resulttest.NewRunBuilder().WithDistribution("produce.latency", v).Build(i)); err != nil {
			t.Fatal(err)
		}
	}
	s := b.Build()
	m := mustMetric(t, s, "produce.latency")
	for _, q := range m.Quantiles {
		if want := reference.Quantile(q.P) / 1e9; q.Value != want {
			t.Errorf("quantile %v = %v, everything in one sketch gives %v", q.P, q.Value, want)
		}
	}
	e := s.EstimateQuantile(m, 0.5)
	if e.RunCount != 1500 || !(e.CI95.Low < e.Value && e.Value < e.CI95.High) {
		t.Errorf("median %+v", e)
	}
	// Each run has one uniformly distributed value. The median of 1500 values has a standard error
	// of 0.5/√1500 of the 1.5 s range, so the confidence interval is 76 ms wide. The bootstrap
	// resamples 375 sketches of 4 runs each, which changes the width by less than 20 %.
	if width := e.CI95.High - e.CI95.Low; !(width >= 0.061 && width <= 0.091) {
		t.Errorf("interval %v is %v s wide", e.CI95, width)
	}
}

func TestBuiltResultIsUnaffectedByLaterRuns(t *testing.T) {
	t.Parallel()
	b := result.NewBuilder(resulttest.NewExampleHeader())
	add := func(from, to int) {
		for i := from; i < to; i++ {
			run := resulttest.NewRunBuilder().WithDistribution("produce.latency", int64(i+1)*1e6).WithValue("fencings",
				float64(i))
			if err := b.Add(run.Build(i)); err != nil {
				t.Fatal(err)
			}
		}
	}
	add(0, 601) // Add enough runs that the Builder merges its sketches and leaves the last one partly filled.
	s := b.Build()
	text := mustWriteJSON(t, s)
	quantile := s.EstimateQuantile(mustMetric(t, s, "produce.latency"), 0.9)
	minimum := s.EstimateMin(mustMetric(t, s, "produce.latency"))
	add(601, 1400)
	if mustWriteJSON(t, s) != text {
		t.Error("the JSON changed")
	}
	if again := s.EstimateQuantile(mustMetric(t, s, "produce.latency"), 0.9); again != quantile {
		t.Errorf("the quantile was %+v and is %+v", quantile, again)
	}
	if again := s.EstimateMin(mustMetric(t, s, "produce.latency")); again != minimum {
		t.Errorf("the minimum was %+v and is %+v", minimum, again)
	}
	if n := b.Build().Replications; n != 1400 {
		t.Errorf("the Builder has %d replications", n)
	}
}

// TestResultKeepsAutoscalerDecisionsOfFirstRun checks that a result has the autoscaler decisions of
// one run only. A report shows a single run's decisions as an example, because the other runs
// differ only in their random numbers.
func TestResultKeepsAutoscalerDecisionsOfFirstRun(t *testing.T) {
	t.Parallel()
	b := result.NewBuilder(resulttest.NewExampleHeader())
	for i := range 2 {
		r := resulttest.NewRunBuilder().Build(i)
		r.Decisions = []result.Decision{{Group: "g", From: 1, To: 2 + i}}
		if err := b.Add(r); err != nil {
			t.Fatal(err)
		}
	}
	if got := b.Build().Decisions; len(got) != 1 || got[0].To != 2 {
		t.Errorf("decisions %+v, want those of the first replication", got)
	}
}
