package models

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

//nolint:gochecknoglobals // flags are registered before tests run
var dayRunsFlag = flag.Int("day.runs", 0, "runs of each plane in TestDayAgainstTruth; 0: 8 or 20, and 60 in make long")

// dayRuns is how many runs of each model TestDayAgainstTruth compares: 20 find the mistakes that are
// planted for a scenario, here or in internal/mutation, and 8 show what is grossly off in the others.
func dayRuns(name string) int {
	switch name {
	case "all-brokers-die", "broker-stays-away", "brokers-die-franz-go", "java-member-frozen", "leader-dies", "member-frozen",
		"member-pauses", "only-leader-frozen", "two-racks-die":
		return cmp.Or(*dayRunsFlag, effort.Choose(0, 20, 60))
	}
	return cmp.Or(*dayRunsFlag, effort.Choose(0, 8, 60))
}

// A judged metric is one that a day has to agree on with the truth model, within a share of
// its value. What is read or written twice, and what a backlog is at its worst, hangs on
// polls and commits, whose moments a day does not know.
type judged struct {
	name  string
	share float64
}

func judgedMetrics() []judged {
	return []judged{
		{"records.lost.acked", 0.1},
		{"records.lost.buffer", 0.1},
		{"produce.stall", 0.1},
		{"leader.failover", 0.1},
		{"leaderless.time", 0.1},
		{"under_replicated.time", 0.1},
		{"lag.time", 0.1},
		{"consumers.time", 0.1},
		{"lag.records", 0.2},
		{"lag.drain", 0.2},
		{"records.duplicated.consumed", 0.2},
	}
}

// TestDayAgainstTruth runs clusters of 3 to 24 brokers batch by batch and as a day. It fails
// where the 99.9 % interval of the difference of means, or of 90th percentiles, lies wholly
// beyond the share of the truth that a metric allows.
func TestDayAgainstTruth(t *testing.T) {
	effort.Slow(t)
	var found []difference
	for _, file := range dayFiles(t) {
		name := strings.TrimSuffix(filepath.Base(file), ".yaml")
		t.Run(name, func(t *testing.T) {
			truth, day := bothPlanes(t, file, dayRuns(name), nil)
			if name == "leader-dies" {
				findWrongPrice(t, file, truth)
			}
			level := keepsUp(truth) && keepsUp(day)
			if level {
				compareLevels(t, truth, day)
			}
			for _, m := range judgedMetrics() {
				if level && strings.HasPrefix(m.name, "lag.") || m.name == "lag.drain" && isOverAtOnce(truth) {
					continue
				}
				if name == "follower-holds-up-all" && m.name == "lag.time" {
					// Its producer has no keys and avoids stalled partitions. The flow model must report this as an
					// approximation. The same cluster with keys is within the usual tolerance.
					if !slices.ContainsFunc(day.Approximations, func(a result.Approximation) bool {
						return a.Bias == result.TooHigh && slices.Contains(a.Metrics, m.name)
					}) {
						t.Errorf("%s is not reported as an approximation", m.name)
					}
					m.share *= 2
				}
				v := compareMeans(valuesOfDay(truth, m.name), valuesOfDay(day, m.name), m.share)
				bad := compareTails(valuesOfDay(truth, m.name), valuesOfDay(day, m.name))
				t.Logf("%-28s %s; 9 of 10 runs: %s", m.name, v.words, bad.words)
				found = append(found, difference{m.name, name, v.off, v.within})
				if v.apart {
					t.Errorf("%s: %s; %.0f %% is allowed", m.name, v.words, 100*m.share)
				}
				if bad.apart {
					t.Errorf("%s, 90th percentile: %s; %.0f %% is allowed", m.name, bad.words, 100*tailShare)
				}
			}
		})
	}
	writeDifferences(t, found)
}

// keepsUp reports whether nobody is a second behind: how far then hangs on a poll or two.
func keepsUp(set *result.Set) bool { return stat.Mean(valuesOfDay(set, "lag.time"), nil) < 1 }

// isOverAtOnce reports whether readers are level again within two polls, which a day steps over.
func isOverAtOnce(set *result.Set) bool {
	return stat.Mean(valuesOfDay(set, "lag.drain"), nil) < 2*aPoll
}

// aPoll is the longest work on a poll, in seconds: at its end a position moves.
const aPoll = 0.25

// compareLevels compares how far readers are behind who keep up: by how many seconds the two
// differ, and not by what share.
func compareLevels(t *testing.T, truth, day *result.Set) {
	t.Helper()
	a, b := valuesOfDay(truth, "lag.time"), valuesOfDay(day, "lag.time")
	v := compareMeans(a, b, aPoll/stat.Mean(a, nil))
	t.Logf("%-28s %s", "lag.time", v.words)
	if v.apart {
		t.Errorf("lag.time: %s; %g s are allowed", v.words, aPoll)
	}
}

// findWrongPrice buys a day's times from brokers that are taken for dead a quarter later: the
// comparison has to see it.
func findWrongPrice(t *testing.T, file string, truth *result.Set) {
	t.Helper()
	wrong := []scenario.Override{{Path: "cluster.config.broker.session.timeout.ms", Value: "11250"}} // 9 s by default
	day := runOn(t, "flow", file, truth.Replications, 2002, wrong)
	if v := compareMeans(valuesOfDay(truth, "leader.failover"), valuesOfDay(day, "leader.failover"), 0.1); !v.apart {
		t.Errorf("leader.failover with a wrong price: %s; that was to be found", v.words)
	}
}

func dayFiles(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("testdata/day/*.yaml")
	if err != nil || len(files) != 19 {
		t.Fatalf("%d scenarios, %v", len(files), err)
	}
	return files
}

// bothPlanes runs a scenario batch by batch, and as a day with these overrides and other
// seeds.
func bothPlanes(t *testing.T, file string, runs int, overrides []scenario.Override) (truth, day *result.Set) {
	t.Helper()
	return bothWays(t, file, runs, overrides, "flow")
}

// bothWays runs it batch by batch, and by another plane with these overrides and other seeds.
func bothWays(t *testing.T, file string, runs int, overrides []scenario.Override, plane string) (truth, other *result.Set) {
	t.Helper()
	return runOn(t, "batch", file, runs, 1001, nil), runOn(t, plane, file, runs, 2002, overrides)
}

func runOn(t *testing.T, plane, file string, runs int, seed uint64, overrides []scenario.Override) *result.Set {
	t.Helper()
	source, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	overrides = append(overrides, scenario.Override{Path: "replications", Value: fmt.Sprint(runs)}, scenario.Override{Path: "seed", Value: fmt.Sprint(seed)})
	spec, problems := scenarios.Parse(file, source, overrides)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	set, err := Simulate(context.Background(), spec, Options{Plane: plane, Workers: runtime.GOMAXPROCS(0), Incidents: max(1, runs/2)})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// valuesOfDay are a metric's values by run: of a distribution the greatest, of failovers
// the mean.
func valuesOfDay(set *result.Set, name string) []float64 {
	m, found := set.Metric(name)
	if !found {
		return nil
	}
	column := "value"
	if m.Kind == result.Distribution {
		column = "max"
		if name == "leader.failover" {
			column = "mean"
		}
	}
	return result.Observed(m.Column(column))
}

// A verdict says whether two samples have means that are further apart than allowed.
type verdict struct {
	apart       bool
	words       string
	off, within float64 // the difference and half its interval, as shares of the truth
}

// compareMeans takes Welch's interval of the difference, at 99.9 %: of about a hundred
// comparisons one in ten runs of the test is wrong by chance at 99.9 %, and then only where
// the means are as far apart as allowed.
func compareMeans(truth, day []float64, share float64) verdict {
	if len(truth) < 2 || len(day) < 2 {
		return verdict{
			apart: len(truth) > 10 != (len(day) > 10), off: math.NaN(), within: math.Inf(1),
			words: fmt.Sprintf("%d and %d runs have a value", len(truth), len(day)),
		}
	}
	a, va := stat.MeanVariance(truth, nil)
	b, vb := stat.MeanVariance(day, nil)
	ea, eb := va/float64(len(truth)), vb/float64(len(day)/2) // a price has half as many incidents
	half := 0.0
	if ea+eb > 0 {
		nu := (ea + eb) * (ea + eb) / (ea*ea/float64(len(truth)-1) + eb*eb/float64(max(1, len(day)/2-1)))
		half = distuv.StudentsT{Sigma: 1, Nu: nu}.Quantile(0.9995) * math.Sqrt(ea+eb)
	}
	return judge(a, b, half, share)
}

// compareTails is compareMeans for 90th percentiles: what a bad run is like. The interval holds
// 99.9 % of the differences of resampled runs (the percentile interval of Efron and Tibshirani, An
// Introduction to the Bootstrap, 1993, 13.3): one run in ten often is of another kind than the
// others, and a normal interval knows nothing of kinds.
func compareTails(truth, day []float64) verdict {
	if len(truth) < fewForTails || len(day) < fewForTails {
		return verdict{words: fmt.Sprintf("%d and %d runs have a value", len(truth), len(day)), off: math.NaN(), within: math.Inf(1)}
	}
	const tail, resamples = 0.9, 4000
	draws := rng.New(1, "tails", "bootstrap")
	again := func(values []float64, sample []float64) float64 {
		for k := range sample {
			sample[k] = values[draws.IntN(len(values))]
		}
		return stats.Quantile(sample, tail)
	}
	a, b := stats.Quantile(truth, tail), stats.Quantile(day, tail)
	ofTruth, ofDay := make([]float64, len(truth)), make([]float64, len(day)/2) // a price has half as many incidents
	differences := make([]float64, resamples)
	for i := range differences {
		differences[i] = again(day, ofDay) - again(truth, ofTruth)
	}
	low, high, allowed := stats.Quantile(differences, 0.0005), stats.Quantile(differences, 0.9995), tailShare*math.Abs(a)
	return verdict{
		apart: low > allowed || high < -allowed,
		words: fmt.Sprintf("truth %.4g, day %.4g (by %.3g to %.3g)", a, b, low, high),
		off:   (b - a) / a, within: (high - low) / 2 / math.Abs(a),
	}
}

// tailShare is allowed of any metric: what one run in ten is like a day takes from three of the 30
// incidents that a price has.
const tailShare = 0.2

// fewForTails are too few runs to say what one of ten is like.
const fewForTails = 20

// judge holds a day's figure against the truth's, where the difference is known to half an interval.
func judge(a, b, half, share float64) verdict {
	difference, allowed := b-a, share*math.Abs(a)
	return verdict{
		apart: difference-half > allowed || difference+half < -allowed,
		words: fmt.Sprintf("truth %.4g, day %.4g (%+.0f %% ± %.0f %%)", a, b, 100*difference/a, 100*half/math.Abs(a)),
		off:   difference / a, within: half / math.Abs(a),
	}
}
