package render_test

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/internal/testsupport/pagetest"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// leaderCrashResult returns a synthetic result of twenty runs in which a partition leader crashes
// and producers use acks=1.
func leaderCrashResult(t *testing.T) *result.Set {
	t.Helper()
	stream := rng.New(1, "render", "figures")
	latencies := func(n int, median, spread float64) []int64 {
		out := make([]int64, n)
		for i := range out {
			out[i] = int64(1e9 * median * math.Exp(spread*stream.Norm()))
		}
		return out
	}
	var runs []*resulttest.RunBuilder
	for i := range 20 {
		lost := 0.0
		if i%4 == 1 {
			lost = float64(3 + stream.IntN(40))
		}
		generated := float64(40000 + stream.IntN(400) - 200)
		failover := 8.6 + 0.6*stream.Norm()
		r := resulttest.NewRunBuilder().
			WithRecordCount("acked", generated-25).WithRecordCount("delivered", generated-25-
			lost).WithRecordCount("lost.acked", lost).
			WithRecordCount("lost.expired", 25).WithRecordCount("duplicated.consumed", float64(stream.IntN(300))).
			WithValue("loss.bound.acked", 5000).
			WithValue("produce.stall", failover+0.4).
			WithValue("leaderless.time", 2*failover).
			WithValue("under_replicated.time", 6*failover+120).
			WithValue("under_min_isr.time", 0).
			WithRatio("produce.availability", 360-2*failover, 360).
			WithValue("elections.clean", 4).WithValue("elections.unclean", 0).
			WithValue("isr.shrinks", 8).WithValue("isr.expands", 8).WithValue("fencings", 1).WithValue("rebalances", 0).
			WithValue("consumers.time", 210).
			WithDistribution("produce.latency", latencies(400, 0.006, 0.6)...).
			WithDistribution("delivery.latency", latencies(400, 0.011, 0.9)...).
			WithDistribution("leader.failover", int64(1e9*failover), int64(1e9*failover)+4e6).
			WithDistribution("lag.time", latencies(50, 0.02, 2)...).
			WithDistribution("lag.time{group=viewing-history}", latencies(50, 0.02, 2)...).
			WithDistribution("lag.time{group=search-index-updates-eu-west-1}", latencies(50, 0.01, 1)...)
		for _, name := range []string{
			"lag.records", "lag.records{group=viewing-history}", "lag.records{group=search-index-updates-eu-west-1}",
		} {
			r.WithDistribution(name, int64(stream.IntN(20)), int64(stream.IntN(200)), int64(stream.IntN(9000)))
		}
		if i == 7 {
			r.WithValue("lag.drain", math.NaN()).WithWarning("fault at 30 s: leader of events-0 names nothing; skipped")
		} else {
			r.WithValue("lag.drain", 2+stream.Float64())
		}
		runs = append(runs, r)
	}
	set := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), runs...)
	crash := []scenario.Fault{{Kind: scenario.BrokerCrash}}
	objectives.Evaluate(set, &scenario.Spec{Faults: crash, Objectives: []scenario.Objective{
		{
			Expression: "durability.acked.nines >= 5",
			Metric:     "durability.acked.nines",
			Op:         scenario.OpGreaterEqual,
			Value:      5,
		},
		{
			Expression: "p99(produce.latency) < 50 ms",
			Aggregate:  scenario.AggregateQuantile,
			Quantile:   0.99,
			Metric:     "produce.latency",
			Op:         scenario.OpLess,
			Value:      0.05,
		},
		{
			Expression: "max(produce.stall) < 60 s",
			Aggregate:  scenario.AggregateMax,
			Metric:     "produce.stall",
			Op:         scenario.OpLess,
			Value:      60,
		},
		{
			Expression: "P(records.lost.acked > 0) <= 1e-6",
			Aggregate:  scenario.AggregateProbability,
			Metric:     "records.lost.acked",
			InnerOp:    scenario.OpGreater,
			Op:         scenario.OpLessEqual,
			Value:      1e-6,
		},
		{Expression: "elections.clean == 4", Metric: "elections.clean", Op: scenario.OpEqual, Value: 4},
		{
			Expression: "records.duplicated.consumed < 150",
			Metric:     "records.duplicated.consumed",
			Op:         scenario.OpLess,
			Value:      150,
		},
		{
			Expression: "max(rebalance.pause) < 5 s",
			Aggregate:  scenario.AggregateMax,
			Metric:     "rebalance.pause",
			Op:         scenario.OpLess,
			Value:      5,
		},
	}})
	return set
}

// healthyResult returns a synthetic result with acks=all that is marked as partial (stopped early).
// No record is lost, so only a lower bound on its durability is known.
func healthyResult(t *testing.T) *result.Set {
	t.Helper()
	var runs []*resulttest.RunBuilder
	for range 3 {
		runs = append(runs, resulttest.NewRunBuilder().
			WithRecordCount("acked", 40000).WithRecordCount("delivered", 40000).WithValue("loss.bound.acked", 12).
			WithValue("lag.drain", math.NaN()).WithValue("rebalances", 0).WithValue("produce.stall", 0).
			WithDistribution("leader.failover").
			WithDistribution("produce.latency", 1e6, 2e6, 3e6))
	}
	h := resulttest.NewExampleHeader()
	h.Scenario = "healthy-baseline"
	h.Seed = math.MaxUint64
	set := resulttest.NewResultSet(t, h, runs...)
	set.Partial = true
	return set
}

func renderTerminal(t *testing.T, set *result.Set, options render.TerminalOptions) string {
	t.Helper()
	var b bytes.Buffer
	if err := render.WriteTerminal(&b, set, options); err != nil {
		t.Fatal(err)
	}
	return string(nonempty.List(t, b.Bytes()))
}

func checkGoldenFile(t *testing.T, name, got string) {
	t.Helper()
	golden.File(t, filepath.Join("testdata", name), got)
}

func TestTerminalMatchesGoldenFiles(t *testing.T) {
	t.Parallel()
	for _, width := range []int{40, 60, 80, 120} {
		checkGoldenFile(t, fmt.Sprintf("crash-%d.txt", width),
			renderTerminal(t, leaderCrashResult(t), render.TerminalOptions{Width: width, ShowAllTables: true}))
	}
	checkGoldenFile(t, "calm-80.txt", renderTerminal(t, healthyResult(t), render.TerminalOptions{ShowAllTables: true}))
	checkGoldenFile(t, "colour-80.txt", renderTerminal(t, leaderCrashResult(t), render.TerminalOptions{
		Width: 80, UseColour: true, ShowAllTables: true,
	}))
	for _, width := range []int{40, 80} {
		checkGoldenFile(t,
			fmt.Sprintf("told-%d.txt", width), renderTerminal(t, detailedCrashResult(t), render.TerminalOptions{
				Width: width, Footer: "--full shows all numbers",
			}))
	}
}

func TestOutputLinesFitTerminalWidth(t *testing.T) {
	t.Parallel()
	long := leaderCrashResult(t)
	long.Scenario = strings.Repeat("a-very-long-name", 20)
	long.Warnings = append(long.Warnings, diag.Warning{
		Text: strings.Repeat("x", 500) + " " + strings.Repeat("word ", 100),
	})
	long.Objectives[0].Expression = "max(lag.records{group=" + strings.Repeat("g", 249) + "}) < 1"
	name := "lag.drain{group=" + strings.Repeat("g", 249) + "}"
	long.Metrics = append(long.Metrics, result.Metric{
		Name: name, Unit: "s", Kind: result.Gauge, Mean: 1, CI95: result.UnknownInterval(),
		Samples: []result.PerRunValues{{Name: "value", Values: make([]float64, 20)}},
	})
	for _, set := range []*result.Set{long, healthyResult(t), {}} {
		for width := 40; width <= 200; width++ {
			for i, line := range strings.Split(renderTerminal(t, set, render.TerminalOptions{
				Width: width, ShowAllTables: true,
			}), "\n") {
				if n := utf8.RuneCountInString(line); n > width {
					t.Fatalf("width %d, line %d has %d columns: %s", width, i+1, n, line)
				}
			}
		}
	}
}

func TestTerminalWidthIsClamped(t *testing.T) {
	t.Parallel()
	set := leaderCrashResult(t)
	if renderTerminal(t, set, render.TerminalOptions{Width: 3}) != renderTerminal(t, set,
		render.TerminalOptions{Width: 40}) {
		t.Error("width 3 is not drawn as 40")
	}
	if renderTerminal(t, set, render.TerminalOptions{Width: 5000}) != renderTerminal(t, set,
		render.TerminalOptions{Width: 200}) {
		t.Error("width 5000 is not drawn as 200")
	}
	if renderTerminal(t, set, render.TerminalOptions{}) != renderTerminal(t, set, render.TerminalOptions{Width: 80}) {
		t.Error("no width is not drawn as 80")
	}
}

func TestColourOptionOnlyAddsANSICodes(t *testing.T) {
	t.Parallel()
	set := leaderCrashResult(t)
	coloured := renderTerminal(t, set, render.TerminalOptions{Width: 80, UseColour: true, ShowAllTables: true})
	for _, code := range []string{"\x1b[0m", "\x1b[1m", "\x1b[2m", "\x1b[31m", "\x1b[32m", "\x1b[33m"} {
		if !strings.Contains(coloured, code) {
			t.Errorf("no %q anywhere", code)
		}
		coloured = strings.ReplaceAll(coloured, code, "")
	}
	if coloured != renderTerminal(t, set, render.TerminalOptions{Width: 80, ShowAllTables: true}) {
		t.Error("without its colours the table is another")
	}
}

func TestTerminalReplacesControlCharacters(t *testing.T) {
	t.Parallel()
	set := healthyResult(t)
	set.Scenario = "a\x1b[2Jb"
	set.Warnings = []diag.Warning{{Text: "bell\a and\r return"}}
	got := renderTerminal(t, set, render.TerminalOptions{})
	if strings.ContainsAny(got, "\x1b\a\r") {
		t.Errorf("control characters came through: %q", got)
	}
}

// A result that is read back from JSON renders exactly like the original.
func TestTerminalOutputSurvivesJSONRoundTrip(t *testing.T) {
	t.Parallel()
	set := leaderCrashResult(t)
	var file bytes.Buffer
	if err := set.WriteJSON(&file); err != nil {
		t.Fatal(err)
	}
	decoded, err := result.Read(&file)
	if err != nil {
		t.Fatal(err)
	}
	options := render.TerminalOptions{Width: 100, ShowAllTables: true}
	if renderTerminal(t, decoded, options) != renderTerminal(t, set, options) {
		t.Error("the table of the file is another")
	}
}

func TestWriteErrorsAreReturned(t *testing.T) {
	t.Parallel()
	if err := render.WriteTerminal(pagetest.FailingWriter{}, healthyResult(t),
		render.TerminalOptions{}); !errors.Is(err, pagetest.ErrDiskFull) {
		t.Errorf("error = %v, want %v", err, pagetest.ErrDiskFull)
	}
	if err := healthyResult(t).WriteJSON(pagetest.FailingWriter{}); !errors.Is(err, pagetest.ErrDiskFull) {
		t.Errorf("error = %v, want %v", err, pagetest.ErrDiskFull)
	}
}
