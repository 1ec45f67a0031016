package comparepage_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/internal/compare/comparepage"
	"github.com/kafkasim/kafkasim/internal/compare/options"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// resultsForAcksOneAndAcksAll returns two synthetic results of a scenario with a paused partition
// leader, each with twenty runs. Result a uses acks=1, and result b uses acks=all.
func resultsForAcksOneAndAcksAll(t *testing.T) (a, b *result.Set) {
	t.Helper()
	build := func(acksAll bool) *result.Set {
		var runs []*resulttest.RunBuilder
		for i := range 20 {
			// The noise depends only on the run index, so that the runs of both results are paired.
			noise := float64(i * 7 % 20)
			lost := 3000 + 10*noise
			latencyMillis := 5.2
			stall := 15 + 0.001*noise
			if acksAll {
				lost = 0
				latencyMillis = 6.1 + 0.01*noise
				stall += 0.1
			}
			r := resulttest.NewRunBuilder().WithRecordCount("acked", 36_000).WithRecordCount("delivered", 36_000-
				lost).WithRecordCount("lost.acked", lost).
				WithRecordCount("truncated", lost).WithRecordCount("duplicated.consumed", float64(i%3)*100).
				WithValue("produce.stall", stall).WithValue("leaderless.time", 0).
				WithValue("loss.bound.acked", lost*2).
				WithRatio("produce.availability", 95-latencyMillis+0.02*noise, 100).
				WithValue("elections.clean", 1).WithValue("lag.drain", float64((i*13+int(lost))%7)).
				WithDistribution("produce.latency", int64(latencyMillis*1e6), int64(latencyMillis*1e6),
					int64(1e9*stall)).
				WithDistribution("network.in", int64(4e5+1e3*noise+3e4*latencyMillis)).
				WithDistribution("leader.failover")
			runs = append(runs, r)
		}
		h := resulttest.NewExampleHeader()
		h.Scenario = "leader-pause-15s"
		if acksAll {
			h.SpecSHA256 = "00" + h.SpecSHA256[2:]
		}
		return resulttest.NewResultSet(t, h, runs...)
	}
	return build(false), build(true)
}

// A pair is two results with their statistics.
type pair struct {
	*compare.Comparison

	a, b *result.Set
}

func (p pair) report() *render.Document {
	names := comparepage.PairNames(p.Comparison)
	table := options.NewTable(options.Input{Options: []options.Option{
		{Name: names[0], Heading: "A", Set: p.a}, {Name: names[1], Heading: "B", Set: p.b},
	}})
	return comparepage.PairReport(table, p.Comparison)
}

func mustCompare(t *testing.T, a, b *result.Set, o compare.Options) pair {
	t.Helper()
	o.SignificanceLevel = 0.05
	o.KafkasimVersion = "0.1.0"
	c, err := compare.Compare(compare.Input{Set: a},
		compare.Input{Set: b, Overrides: []string{"producers.playback.config.acks=all"}}, o)
	if err != nil {
		t.Fatal(err)
	}
	return pair{c, a, b}
}

func renderComparison(t *testing.T, c pair, o render.TerminalOptions) string {
	t.Helper()
	var b bytes.Buffer
	if err := c.report().WriteTerminal(&b, o); err != nil {
		t.Fatal(err)
	}
	return string(nonempty.List(t, b.Bytes()))
}

func TestComparisonMatchesGoldenFiles(t *testing.T) {
	t.Parallel()
	a, b := resultsForAcksOneAndAcksAll(t)
	c := mustCompare(t, a, b, compare.Options{FailOnRegression: true, TolerancePercent: 1})
	for _, width := range []int{40, 80, 120} {
		golden.File(t, fmt.Sprintf("testdata/comparison-%d.txt", width), renderComparison(t, c, render.TerminalOptions{
			Width: width, ShowAllTables: true,
		}))
	}
	golden.File(t, "testdata/comparison-first-80.txt", renderComparison(t, c, render.TerminalOptions{
		Width: 80, Footer: "--full shows all rows",
	}))
	coloured := renderComparison(t, c, render.TerminalOptions{Width: 80, UseColour: true, ShowAllTables: true})
	golden.File(t, "testdata/comparison-colour-80.txt", coloured)
	plain := coloured
	for _, code := range []string{"\x1b[0m", "\x1b[1m", "\x1b[2m", "\x1b[31m", "\x1b[32m", "\x1b[33m"} {
		plain = strings.ReplaceAll(plain, code, "")
	}
	if plain != renderComparison(t, c, render.TerminalOptions{Width: 80, ShowAllTables: true}) {
		t.Error("without its colours the comparison is another")
	}
	var markdown bytes.Buffer
	if err := c.report().WriteMarkdown(&markdown); err != nil {
		t.Fatal(err)
	}
	golden.File(t, "testdata/comparison.md", markdown.String())

	b.Seed = 2
	b.Plane = "flow"
	b.Partial = true
	golden.File(t,
		"testdata/comparison-unpaired-80.txt", renderComparison(t, mustCompare(t, a, b, compare.Options{}),
			render.TerminalOptions{Width: 80, ShowAllTables: true}))
}

// Without --full, small differences are hidden, unless the gate fails because of them.
func TestShortComparisonHidesNegligibleDifferences(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	a, _ := resultsForAcksOneAndAcksAll(t)
	a.Warnings = []diag.Warning{{Text: "a warning of both results"}}
	short := render.TerminalOptions{Width: 100, Footer: "--full shows all rows"}
	same := renderComparison(t, mustCompare(t, a, a, compare.Options{}), short)
	messages.Check(t, "equal results", same)
	if strings.Count(same, a.Warnings[0].Text) != 1 || !strings.Contains(same, short.Footer) {
		t.Errorf("a warning of both stands there twice, or the way to all rows not at all:\n%s", same)
	}

	build := func(elections, utilization float64) *result.Set {
		var runs []*resulttest.RunBuilder
		for range 20 {
			runs = append(
				runs,
				resulttest.NewRunBuilder().WithRecordCount("acked", 100).WithValue("elections.clean",
					elections).WithValue("isr.shrinks", 1).WithValue("broker.utilization", utilization),
			)
		}
		return resulttest.NewResultSet(t, resulttest.NewExampleHeader(), runs...)
	}
	other := renderComparison(t, mustCompare(t, build(1, 0.5), build(1, 0.501), compare.Options{}), short)
	if strings.Contains(other, "isr.shrinks") || strings.Contains(other, "utilization") {
		t.Errorf("a small difference is shown:\n%s", other)
	}
	failed := renderComparison(t,
		mustCompare(t, build(1, 0.5), build(1, 0.501), compare.Options{FailOnRegression: true}), short)
	if !strings.Contains(failed, "broker.utilization 50 %") {
		t.Errorf("what the comparison failed for is told, however little it is:\n%s", failed)
	}
}

func TestComparisonLinesFitTerminalWidth(t *testing.T) {
	t.Parallel()
	a, b := resultsForAcksOneAndAcksAll(t)
	c := mustCompare(t, a, b, compare.Options{FailOnRegression: true})
	c.A.Scenario = strings.Repeat("a-very-long-name", 20)
	c.B.Overrides = []string{strings.Repeat("x", 300) + "=1"}
	c.Warnings = append(c.Warnings, strings.Repeat("y", 300)+strings.Repeat(" word", 100))
	c.Rows[len(c.Rows)-1].Metric += "{group=" + strings.Repeat("g", 249) + "}"
	for width := 40; width <= 200; width++ {
		for i, line := range strings.Split(renderComparison(t, c, render.TerminalOptions{
			Width: width, ShowAllTables: width%2 == 0,
		}), "\n") {
			if n := utf8.RuneCountInString(line); n > width {
				t.Fatalf("width %d, line %d has %d columns: %s", width, i+1, n, line)
			}
		}
	}
}

// TestComparisonEscapesScenarioNames checks that Markdown syntax and terminal control characters in
// a name have no effect.
func TestComparisonEscapesScenarioNames(t *testing.T) {
	t.Parallel()
	a, b := resultsForAcksOneAndAcksAll(t)
	c := mustCompare(t, a, b, compare.Options{})
	c.A.Scenario = "a|b <script> *c* \x1b[2J"
	var markdown bytes.Buffer
	if err := c.report().WriteMarkdown(&markdown); err != nil {
		t.Fatal(err)
	}
	first, _, _ := strings.Cut(markdown.String(), "\n")
	if !strings.Contains(first, `a\|b &lt;script&gt; \*c\* ?\[2J`) {
		t.Errorf("the name came through as %s", first)
	}
	if strings.Contains(renderComparison(t, c, render.TerminalOptions{}), "\x1b") {
		t.Error("control characters came through to the terminal")
	}
}

// The playground has no flags, and its runs are too few for a significance test.
func TestPreviousRunShowsALargeDifferenceAfterFewRuns(t *testing.T) {
	t.Parallel()
	option := func(name string, lag time.Duration) options.Option {
		run := resulttest.NewRunBuilder().WithDistribution("lag.time", int64(lag))
		return options.Option{Name: name, Set: resulttest.NewResultSet(t, resulttest.NewExampleHeader(), run, run)}
	}
	table := options.NewTable(options.Input{Options: []options.Option{
		option("previous", 81*time.Minute), option("now", 77*time.Second),
	}})

	text := string(render.PlainText(200, comparepage.PreviousRunSection(table, nil)))
	if !strings.Contains(text, "lowers peak lag from 81 min to 77 s") || strings.Contains(text, "--runs") ||
		strings.Contains(text, "unconfirmed") {
		t.Error(text)
	}
}
