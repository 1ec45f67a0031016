package compare_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A fakeScenario defines the metric values of each replication r of a test result. Values are
// functions of r, so two results can share their noise.
type fakeScenario struct {
	stallSeconds, lostRecords func(r int) float64
	addMetrics                func(r int, run *resulttest.RunBuilder)
}

// buildResultSet returns a result with n replications of a fake scenario.
func buildResultSet(t *testing.T, n int, seed uint64, w fakeScenario) *result.Set {
	t.Helper()
	var runs []*resulttest.RunBuilder
	for r := range n {
		lost := 0.0
		if w.lostRecords != nil {
			lost = w.lostRecords(r)
		}
		run := resulttest.NewRunBuilder().WithRecordCount("acked", 10_000).WithRecordCount("delivered", 10_000-
			lost).WithRecordCount("lost.acked", lost)
		if w.stallSeconds != nil {
			run.WithValue("produce.stall", w.stallSeconds(r))
		}
		if w.addMetrics != nil {
			w.addMetrics(r, run)
		}
		runs = append(runs, run)
	}
	h := resulttest.NewExampleHeader()
	h.Seed = seed
	return resulttest.NewResultSet(t, h, runs...)
}

// mustCompare compares b with a at the 5 % significance level, and fails the test on error.
func mustCompare(t *testing.T, a, b *result.Set, change ...func(*compare.Options)) *compare.Comparison {
	t.Helper()
	if a != b {
		b.SpecSHA256 = "0" + b.SpecSHA256[1:] // Change b's hash so that a and b count as different scenarios.
	}
	o := compare.Options{KafkasimVersion: "0.1.0", SignificanceLevel: 0.05}
	for _, c := range change {
		c(&o)
	}
	got, err := compare.Compare(compare.Input{Set: a}, compare.Input{Set: b}, o)
	if err != nil {
		t.Fatal(err)
	}
	return got
}

func withRegressionCheck(percent float64) func(*compare.Options) {
	return func(o *compare.Options) {
		o.FailOnRegression = true
		o.TolerancePercent = percent
	}
}

func withMetrics(patterns ...string) func(*compare.Options) {
	return func(o *compare.Options) { o.MetricPatterns = patterns }
}

func findRow(t *testing.T, c *compare.Comparison, title string) *compare.Row {
	t.Helper()
	for i := range c.Rows {
		if c.Rows[i].Title() == title {
			return &c.Rows[i]
		}
	}
	t.Fatalf("there is no row %s", title)
	return nil
}

// normalNoise returns a function that gives a deterministic standard normal value for each
// replication, so that both results can share it.
func normalNoise(seed uint64) func(r int) float64 {
	return func(r int) float64 {
		s := rng.New(seed, "contrast", string(rune('a'+r%26))+string(rune('a'+r/26)))
		return s.Norm()
	}
}

// TestPairedTestDetectsSmallShiftThatUnpairedMisses makes the producer stall 1 % longer in every
// replication, with 10 % noise between replications. The paired test must detect the change, and
// the unpaired test must not.
func TestPairedTestDetectsSmallShiftThatUnpairedMisses(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	common := normalNoise(1)
	independent := normalNoise(2)
	short := fakeScenario{stallSeconds: func(r int) float64 { return 10 + common(r) }}
	long := fakeScenario{stallSeconds: func(r int) float64 { return 10.1 + common(r) + 0.01*independent(r) }}
	paired := mustCompare(t, buildResultSet(t, 20, 1, short), buildResultSet(t, 20, 1, long))
	row := findRow(t, paired, "produce.stall")
	if !paired.HasPairedReplications || row.Verdict != compare.Worse || !(row.AdjustedPValue <= 1e-5) {
		t.Errorf("twins: paired %v, %s, p = %v; want worse",
			paired.HasPairedReplications, row.Verdict, row.AdjustedPValue)
	}
	d := row.PairedDifference
	if d == nil || !(math.Abs(float64(d.Value)-0.1) <= 0.01) || !(d.Low <= 0.1) || !(d.High >= 0.1) {
		t.Errorf("the difference in a pair is %+v, want 0.1 s and an interval around it", d)
	}
	unpaired := mustCompare(t, buildResultSet(t, 20, 1, short), buildResultSet(t, 20, 2, long))
	if row := findRow(t, unpaired, "produce.stall"); unpaired.HasPairedReplications ||
		row.Verdict != compare.NotSignificant || row.PairedDifference != nil {
		t.Errorf("samples: paired %v, %s; want ~", unpaired.HasPairedReplications, row.Verdict)
	}
	messages.Check(t, "different seeds", strings.Join(unpaired.Methodology, "\n"))
}

// TestRareLossesAreComparedByMean checks that the mean is used when most replications lose nothing,
// because both medians are then 0.
func TestRareLossesAreComparedByMean(t *testing.T) {
	t.Parallel()
	every := func(k int, n float64) fakeScenario {
		return fakeScenario{lostRecords: func(r int) float64 {
			if r%k == 0 {
				return n
			}
			return 0
		}}
	}
	c := mustCompare(t, buildResultSet(t, 60, 1, every(5, 100)), buildResultSet(t, 60, 1, every(60, 0)))
	row := findRow(t, c, "records.lost.acked")
	if row.Estimator != "mean" || row.EstimateA.Value != 20 || row.EstimateB.Value != 0 ||
		row.Verdict != compare.Better {
		t.Errorf("lost.acked: %s of %v and %v, %s; want the means 20 and 0, better",
			row.Estimator, row.EstimateA.Value, row.EstimateB.Value, row.Verdict)
	}
	if !(row.EstimateB.High > 0) {
		t.Errorf("what 60 quiet replications leave room for is %v, want more than 0", row.EstimateB.High)
	}
	// Of the 60 pairs, 12 differ, all in the same direction. The signed-rank test's p-value
	// therefore equals the sign test's p-value.
	if want := math.Ldexp(1, -11); !(math.Abs(float64(row.PValue)-want) <= 1e-12) {
		t.Errorf("p = %v, want %v", row.PValue, want)
	}
	nines := findRow(t, c, "durability.acked.nines")
	if nines.DuplicateOf != "durability.acked" || nines.Verdict != compare.Better || !nines.EstimateB.IsOneSidedBound ||
		!math.IsNaN(float64(nines.Difference)) {
		t.Errorf("nines: %+v; want the share's verdict, a bound, and no difference", nines)
	}
	share := findRow(t, c, "durability.acked")
	if share.Estimator != "pooled" || !(math.Abs(float64(share.Difference)-0.002) <= 1e-9) {
		t.Errorf("durability: %s, +%v; want pooled, +0.002", share.Estimator, share.Difference)
	}
}

// TestEqualRowsAreNotTested checks that a row is excluded from the significance tests if it is
// equal in every pair or duplicates another row.
func TestEqualRowsAreNotTested(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	common := normalNoise(1)
	independent := normalNoise(3)
	scenario := func(shift float64) fakeScenario {
		return fakeScenario{
			stallSeconds: func(r int) float64 { return 10 + common(r) + shift*independent(r) },
			addMetrics: func(r int, run *resulttest.RunBuilder) {
				run.WithValue("rebalance.pause",
					10+common(r)+shift*independent(r)).WithValue("elections.clean", float64(r%3)).
					WithValue("lag.drain", math.NaN())
			},
		}
	}
	c := mustCompare(t, buildResultSet(t, 20, 1, scenario(0)), buildResultSet(t, 20, 1, scenario(1)))
	if c.TestedRowCount != 1 {
		t.Errorf("%d rows were tested, want 1", c.TestedRowCount)
	}
	if row := findRow(t, c, "rebalance.pause"); row.DuplicateOf != "produce.stall" ||
		row.PValue != findRow(t, c, "produce.stall").PValue {
		t.Errorf("rebalance.pause: %+v; want the same as produce.stall", row)
	}
	for _, title := range []string{"elections.clean", "records.acked", "records.lost.acked", "durability.acked"} {
		if row := findRow(t, c, title); row.Verdict != compare.Equal {
			t.Errorf("%s: %s, want =", title, row.Verdict)
		}
	}
	if len(c.SkippedMetrics) != 1 || c.SkippedMetrics[0].Metric != "lag.drain" {
		t.Fatalf("not compared: %v, want lag.drain", c.SkippedMetrics)
	}
	messages.Check(t, "skipped metric", c.SkippedMetrics[0].Reason)
	// Unpaired results are not reported as equal just because their values match run by run.
	c = mustCompare(t, buildResultSet(t, 20, 1, scenario(0)), buildResultSet(t, 20, 2, scenario(0)))
	if row := findRow(t, c, "elections.clean"); row.Verdict != compare.NotSignificant {
		t.Errorf("unpaired: elections.clean is %s, want ~", row.Verdict)
	}
}

// TestFalsePositiveRateStaysWithinAlpha runs 400 comparisons of identical distributions, both
// paired and unpaired. At most 5 % of the comparisons may report a difference, with a tolerance of
// four standard errors (4.4 %). At least one false positive is expected, because Holm's adjustment
// is not very conservative for a dozen rows.
func TestFalsePositiveRateStaysWithinAlpha(t *testing.T) {
	t.Parallel()
	const runs, n = 400, 12
	s := rng.New(5, "contrast", "null")
	draw := func() fakeScenario {
		values := make([][]float64, n)
		for r := range values {
			for range 9 {
				values[r] = append(values[r], 5+s.Norm())
			}
			values[r][1] = values[r][0] + 0.1*values[r][1] // Make the second metric correlate with the first.
			values[r][2] = math.Round(values[r][2])        // Round the third metric to create ties for the rank test.
		}
		return fakeScenario{
			stallSeconds: func(r int) float64 { return values[r][0] },
			lostRecords:  func(r int) float64 { return max(math.Round(values[r][8]-5), 0) },
			addMetrics: func(r int, run *resulttest.RunBuilder) {
				for i, name := range []string{
					"rebalance.pause", "elections.clean", "under_replicated.time", "leaderless.time", "lag.drain",
					"consumers.time", "broker.utilization",
				} {
					run.WithValue(name, values[r][i+1])
				}
			},
		}
	}
	for _, seedOfB := range []uint64{1, 2} {
		falsePositives := 0
		for range runs {
			c := mustCompare(t, buildResultSet(t, n, 1, draw()), buildResultSet(t, n, seedOfB, draw()))
			if slices.ContainsFunc(c.Rows, func(r compare.Row) bool {
				return r.Verdict == compare.Better || r.Verdict == compare.Worse || r.Verdict == compare.Differs
			}) {
				falsePositives++
			}
		}
		t.Logf("seed of B %d: %d false alarms in %d comparisons", seedOfB, falsePositives, runs)
		if share := float64(falsePositives) / runs; !(share <= 0.05+0.044) || falsePositives == 0 {
			t.Errorf("seed of B %d: %d of %d comparisons of equal laws say that something differs",
				seedOfB, falsePositives, runs)
		}
	}
}

func TestRegressionGateExitCodes(t *testing.T) {
	t.Parallel()
	common := normalNoise(1)
	independent := normalNoise(2)
	stall := func(longer float64) fakeScenario {
		return fakeScenario{
			stallSeconds: func(r int) float64 { return (10 + common(r)) * (1 + longer + 0.001*independent(r)) },
		}
	}
	available := func(share float64) fakeScenario {
		return fakeScenario{addMetrics: func(r int, run *resulttest.RunBuilder) {
			run.WithRatio("produce.availability", 1000*share+0.01*independent(r), 1000)
		}}
	}
	crossZone := func(bytes float64) fakeScenario {
		return fakeScenario{
			addMetrics: func(r int, run *resulttest.RunBuilder) { run.WithValue("network.cross_zone", bytes) },
		}
	}
	if r := findRow(t,
		mustCompare(t, buildResultSet(t, 20, 1, crossZone(4e8)), buildResultSet(t, 20, 1, crossZone(3e8))),
		"network.cross_zone"); r.Verdict != compare.Better {
		t.Errorf("less cross-zone traffic is %s", r.Verdict)
	}
	elections := func(more float64) fakeScenario {
		return fakeScenario{
			addMetrics: func(r int, run *resulttest.RunBuilder) { run.WithValue("elections.clean", 4+more) },
		}
	}
	for _, c := range []struct {
		name    string
		n       int
		a, b    fakeScenario
		percent float64
		want    int
	}{
		{"a longer stall fails", 20, stall(0), stall(0.1), 0, 99},
		{"a shorter one does not", 20, stall(0), stall(-0.1), 0, 0},
		{"10 % are let pass", 20, stall(0), stall(0.08), 10, 0},
		{"more are not", 20, stall(0), stall(0.12), 10, 99},
		{"chance does not fail", 20, stall(0), stall(0), 0, 0},
		{"too few replications cannot say", 5, stall(0), stall(0.1), 0, 98},
		{"what is missing of a share counts: twice as much is down", 20, available(0.999), available(0.998), 50, 99},
		{"a tenth more is down", 20, available(0.99), available(0.989), 50, 0},
		{"what has no direction is no regression", 20, elections(0), elections(9), 0, 0},
		{"cross-zone traffic is no regression", 20, crossZone(3e8), crossZone(4e8), 0, 0},
		{
			"losses where there were none are infinitely worse",
			60,
			fakeScenario{},
			fakeScenario{lostRecords: func(r int) float64 { return float64(r % 2) }},
			1000,
			99,
		},
	} {
		got := mustCompare(t, buildResultSet(t, c.n, 1, c.a), buildResultSet(t, c.n, 1, c.b),
			withRegressionCheck(c.percent))
		if got.ExitCode() != c.want {
			t.Errorf("%s: exit code %d, want %d (%s)", c.name, got.ExitCode(), c.want, got.RegressionCheck.Message)
		}
		marked := slices.ContainsFunc(got.Rows, func(r compare.Row) bool { return r.IsRegression })
		if marked != (c.want == 99) {
			t.Errorf("%s: a row is marked %v", c.name, marked)
		}
	}
	one := buildResultSet(t, 3, 1, stall(0))
	if got := mustCompare(t, one, one, withRegressionCheck(0)); got.ExitCode() != 0 || !got.IsSameRun {
		t.Errorf("one run with itself: exit code %d, the same run %v", got.ExitCode(), got.IsSameRun)
	}
	if got := mustCompare(t, one, buildResultSet(t, 3, 1, stall(0.1))); got.ExitCode() != 0 {
		t.Errorf("without a gate: exit code %d", got.ExitCode())
	}
}

// TestGeometricMean checks a case computed by hand. The stall grows from 10 s to 20 s (ratio 2) and
// the rebalance pause shrinks from 9 s to 4 s (ratio 4/9), so the geometric mean is √(8/9). The
// drain time is excluded because it is 0, and availability because higher is better.
func TestGeometricMean(t *testing.T) {
	t.Parallel()
	scenario := func(stall, pause float64) fakeScenario {
		return fakeScenario{
			stallSeconds: func(int) float64 { return stall }, addMetrics: func(r int, run *resulttest.RunBuilder) {
				run.WithValue("rebalance.pause", pause).WithValue("lag.drain", 0).WithRatio("produce.availability", 1,
					stall)
			},
		}
	}
	c := mustCompare(t, buildResultSet(t, 8, 1, scenario(10, 9)), buildResultSet(t, 8, 1, scenario(20, 4)))
	i := slices.IndexFunc(c.GeometricMeans, func(m compare.GeometricMean) bool { return m.Category == "times" })
	if i < 0 || !(math.Abs(float64(c.GeometricMeans[i].Ratio)-math.Sqrt(8./9)) <= 1e-12) ||
		c.GeometricMeans[i].IncludedRowCount != 2 || c.GeometricMeans[i].TotalRowCount != 3 {
		t.Errorf("geometric means: %+v, want √(8/9) of 2 of 3 rows", c.GeometricMeans)
	}
}

func TestComparisonWarnings(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	stall := fakeScenario{stallSeconds: func(r int) float64 { return 10 + normalNoise(1)(r) }}
	long := func(shift float64) fakeScenario {
		return fakeScenario{stallSeconds: func(r int) float64 { return 10 + shift + normalNoise(2)(r) }}
	}
	for _, c := range []struct {
		name   string
		change func(a, b *result.Set)
		warns  bool
	}{
		{"nothing is odd", func(_, _ *result.Set) {}, false},
		{"planes", func(_, b *result.Set) { b.Plane = "flow" }, true},
		{"versions", func(a, _ *result.Set) { a.Version = "0.0.9" }, true},
		{"origins", func(a, _ *result.Set) { a.Origin = result.Measured }, true},
		{"lengths", func(a, b *result.Set) {
			a.About.Duration = time.Minute
			b.About.Duration = 2 * time.Minute
		}, true},
		{"load", func(_, b *result.Set) {
			m, _ := b.Metric("records.generated")
			m.Mean *= 2
		}, true},
		{"partial", func(a, _ *result.Set) { a.Partial = true }, true},
		{"never", func(_, b *result.Set) {
			m, _ := b.Metric("produce.stall")
			for i := range m.Samples[0].Values {
				m.Samples[0].Values[i] = math.NaN()
			}
		}, true},
		{"seldom", func(_, b *result.Set) {
			m, _ := b.Metric("produce.stall")
			m.Samples[0].Values[4] = math.NaN()
		}, true},
	} {
		a := buildResultSet(t, 20, 1, stall)
		b := buildResultSet(t, 20, 1, long(0.1))
		c.change(a, b)
		got := append(compare.DescribeDifferentMethods(a, b, "A", "B"), mustCompare(t, a, b).Warnings...)
		if (len(got) > 0) != c.warns {
			t.Errorf("%s: got the warnings %q", c.name, got)
		} else if c.warns {
			messages.Check(t, c.name, strings.Join(got, "\n"))
		}
	}
	few := mustCompare(t, buildResultSet(t, 4, 1, stall), buildResultSet(t, 4, 1, long(5))).Warnings
	messages.Check(t, "four runs", strings.Join(few, "\n"))
}

// TestWarningSuggestsMinimumRunCount checks that the number of replications suggested by the
// warning is the smallest that can show a difference, for both paired and unpaired results.
func TestWarningSuggestsMinimumRunCount(t *testing.T) {
	t.Parallel()
	compareRuns := func(n int, seed uint64) *compare.Comparison {
		low := fakeScenario{stallSeconds: func(r int) float64 { return 10 + 0.1*normalNoise(1)(r) }}
		high := fakeScenario{stallSeconds: func(r int) float64 { return 20 + 0.1*normalNoise(2)(r) }}
		return mustCompare(t, buildResultSet(t, n, 1, low), buildResultSet(t, n, seed, high),
			withMetrics("produce.stall"))
	}
	// The minimum p-value is 2·2⁻⁶ = 0.031 for 6 paired runs and 2/C(8,4) = 0.029 for 4 unpaired runs.
	for seed, minRuns := range map[uint64]int{1: 6, 2: 4} {
		if c := compareRuns(minRuns, seed); findRow(t, c, "produce.stall").Verdict != compare.Worse ||
			len(c.Warnings) > 0 {
			t.Errorf("seed of B %d, %d replications: %s, %v", seed, minRuns, c.Rows[0].Verdict, c.Warnings)
		}
		c := compareRuns(minRuns-1, seed)
		if findRow(t, c, "produce.stall").Verdict != compare.NotSignificant || len(c.Warnings) != 1 ||
			!strings.Contains(c.Warnings[0], fmt.Sprint("--runs ", minRuns)) {
			t.Errorf("seed of B %d, %d replications: %s, %v", seed, minRuns-1, c.Rows[0].Verdict, c.Warnings)
		}
	}
}

func TestMetricSelection(t *testing.T) {
	t.Parallel()
	scenario := fakeScenario{
		stallSeconds: func(int) float64 { return 1 }, addMetrics: func(_ int, run *resulttest.RunBuilder) {
			run.WithValue("produce.stall{topic=a}", 1).WithValue("produce.stall{topic=b}", 1).WithValue("lag.drain",
				2).WithValue("lag.drain{group=g}", 2).
				WithValue("broker.utilization{broker=1}", 0.5).WithValue("broker.utilization{broker=2}",
				0.5).WithDistribution("produce.latency", 1, 2)
		},
	}
	a := buildResultSet(t, 8, 1, scenario)
	titles := func(patterns ...string) string {
		var out []string
		for _, r := range mustCompare(t, a, a, withMetrics(patterns...)).Rows {
			out = append(out, r.Title())
		}
		return strings.Join(out, " ")
	}
	for pattern, want := range map[string]string{
		"produce.stall":     "produce.stall",
		"*.stall*":          "produce.stall produce.stall{topic=a} produce.stall{topic=b}",
		"*{topic=*}":        "produce.stall{topic=a} produce.stall{topic=b}",
		"lag.*n":            "lag.drain",
		"*lag*group*":       "lag.drain{group=g}",
		"produce.latency *": "produce.latency p50 produce.latency p99 produce.latency max",
		"*latency p99":      "produce.latency p99",
		"records.lost.*ed":  "records.lost.acked records.lost.expired records.lost.unconfirmed records.lost.skipped",
	} {
		if got := titles(pattern); got != want {
			t.Errorf("%s: %s, want %s", pattern, got, want)
		}
	}
	// Without patterns, a labeled metric is shown only if its label has several user-defined
	// values, such as topic names. Per-broker metrics are left out. A label with a single value is
	// also left out, because it would only repeat the total.
	all := titles()
	for name, want := range map[string]bool{
		"produce.stall{topic=a}": true, "lag.drain{group=g}": false, "broker.utilization{broker=1}": false,
	} {
		if strings.Contains(all, name) != want {
			t.Errorf("%s is shown unasked: %v, want %v", name, !want, want)
		}
	}
	if _, err := compare.Compare(compare.Input{Set: a}, compare.Input{Set: a}, compare.Options{
		SignificanceLevel: 0.05, MetricPatterns: []string{"no.such*"},
	}); err == nil {
		t.Error("a pattern that fits nothing was taken")
	}
}

func TestJSONIsDeterministicAndRoundTrips(t *testing.T) {
	t.Parallel()
	w := fakeScenario{
		stallSeconds: func(r int) float64 { return float64(r) },
		lostRecords:  func(r int) float64 { return float64(r % 2) },
	}
	a := buildResultSet(t, 6, 1, fakeScenario{stallSeconds: w.stallSeconds})
	b := buildResultSet(t, 6, 1, w)
	var first, second bytes.Buffer
	for _, to := range []*bytes.Buffer{&first, &second} {
		if err := compare.JSONWriter(mustCompare(t, a, b, withRegressionCheck(0)))(to); err != nil {
			t.Fatal(err)
		}
	}
	if !bytes.Equal(first.Bytes(), second.Bytes()) {
		t.Error("equal comparisons give different bytes")
	}
	var read compare.Comparison
	if err := json.Unmarshal(first.Bytes(), &read); err != nil {
		t.Fatal(err)
	}
	row := findRow(t, &read, "durability.acked.nines")
	if !row.EstimateA.IsOneSidedBound || !math.IsNaN(float64(row.Difference)) {
		t.Errorf("nines came back as %+v", row)
	}
	if read.RegressionCheck == nil || read.RegressionCheck.Verdict != compare.RegressionCheckNoData {
		t.Errorf("the gate came back as %+v", read.RegressionCheck)
	}
}

// TestAcksZeroIsNotRatedBetterOnAckedLoss checks that acks=0 does not count as an improvement
// merely because there are no acknowledged records to lose.
func TestAcksZeroIsNotRatedBetterOnAckedLoss(t *testing.T) {
	t.Parallel()
	acked := buildResultSet(t, 12, 1, fakeScenario{lostRecords: func(r int) float64 { return 600 + float64(r) }})
	acksZero := buildResultSet(t, 12, 1, fakeScenario{})
	if c := mustCompare(t, acksZero, acked, withMetrics("records.lost.acked"),
		withRegressionCheck(0)); c.RegressionCheck.Verdict != compare.RegressionCheckFail {
		t.Fatalf("a change that loses 600 records passes: %+v", c.RegressionCheck)
	}
	acksZero.Guarantees = []result.Guarantee{{Kind: "copies", Settings: []string{"acks=0"}}}
	for _, c := range []*compare.Comparison{
		mustCompare(t, acked, acksZero, withMetrics("records.lost.acked"), withRegressionCheck(0)),
		mustCompare(t, acksZero, acked, withMetrics("records.lost.acked"), withRegressionCheck(0)),
	} {
		got := findRow(t, c, "records.lost.acked").Verdict
		if got != compare.Differs || c.RegressionCheck.Verdict != compare.RegressionCheckPass {
			t.Errorf("records.lost.acked: %v, gate %+v", got, c.RegressionCheck)
		}
	}
}
