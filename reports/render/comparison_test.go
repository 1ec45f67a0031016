package render_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/reports/compare"
	"github.com/kafkasim/kafkasim/reports/render"
)

// acksOneAndAllResults returns two synthetic results of a paused leader with twenty replications
// each: a with acks=1 and b with acks=all.
func acksOneAndAllResults(t *testing.T) (a, b *result.Set) {
	t.Helper()
	build := func(acksAll bool) *result.Set {
		var runs []*resulttest.RunBuilder
		for i := range 20 {
			noise := float64(i * 7 % 20) // identical in both results
			lost, latencyMillis, stall := 3000+10*noise, 5.2, 15+0.001*noise
			if acksAll {
				lost, latencyMillis, stall = 0, 6.1+0.01*noise, stall+0.1
			}
			r := resulttest.NewRunBuilder().Count("acked", 36_000).Count("delivered", 36_000-lost).Count("lost.acked", lost).
				Count("truncated", lost).Count("duplicated.consumed", float64(i%3)*100).
				Value("produce.stall", stall).Value("leaderless.time", 0).
				Value("loss.bound.acked", lost*2).
				Ratio("produce.availability", 95-latencyMillis+0.02*noise, 100).
				Value("elections.clean", 1).Value("lag.drain", float64((i*13+int(lost))%7)).
				Distribution("produce.latency", int64(latencyMillis*1e6), int64(latencyMillis*1e6), int64(1e9*stall)).
				Distribution("network.in", int64(4e5+1e3*noise+3e4*latencyMillis)).
				Distribution("leader.failover")
			runs = append(runs, r)
		}
		h := resulttest.SampleHeader()
		h.Scenario = "leader-pause-15s"
		if acksAll {
			h.SpecSHA256 = "00" + h.SpecSHA256[2:]
		}
		return resulttest.NewSet(t, h, runs...)
	}
	return build(false), build(true)
}

func mustCompare(t *testing.T, a, b *result.Set, o compare.Options) *compare.Comparison {
	t.Helper()
	o.Alpha, o.Version = 0.05, "0.1.0"
	c, err := compare.Compare(compare.Input{Set: a}, compare.Input{Set: b, Overrides: []string{"producers.playback.config.acks=all"}}, o)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func renderComparison(t *testing.T, c *compare.Comparison, options render.TerminalOptions) string {
	t.Helper()
	var b bytes.Buffer
	if err := render.WriteComparison(&b, c, options); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestComparisonMatchesGoldenFiles(t *testing.T) {
	t.Parallel()
	a, b := acksOneAndAllResults(t)
	c := mustCompare(t, a, b, compare.Options{FailOnRegression: true, TolerancePercent: 1})
	for _, width := range []int{40, 80, 120} {
		checkGolden(t, fmt.Sprintf("comparison-%d.txt", width), renderComparison(t, c, render.TerminalOptions{Width: width, Full: true}))
	}
	checkGolden(t, "comparison-first-80.txt", renderComparison(t, c, render.TerminalOptions{Width: 80, Footer: "--full shows all rows"}))
	coloured := renderComparison(t, c, render.TerminalOptions{Width: 80, Colour: true, Full: true})
	checkGolden(t, "comparison-colour-80.txt", coloured)
	plain := coloured
	for _, code := range []string{"\x1b[0m", "\x1b[1m", "\x1b[2m", "\x1b[31m", "\x1b[32m", "\x1b[33m"} {
		plain = strings.ReplaceAll(plain, code, "")
	}
	if plain != renderComparison(t, c, render.TerminalOptions{Width: 80, Full: true}) {
		t.Error("without its colours the comparison is another")
	}
	b.Seed, b.Plane, b.Partial = 2, "flow", true
	checkGolden(t, "comparison-unpaired-80.txt", renderComparison(t, mustCompare(t, a, b, compare.Options{}), render.TerminalOptions{Width: 80, Full: true}))
	var markdown bytes.Buffer
	if err := render.WriteComparisonMarkdown(&markdown, c); err != nil {
		t.Fatal(err)
	}
	checkGolden(t, "comparison.md", markdown.String())
}

// TestShortComparisonHidesNegligibleDifferences checks that if no key metric differs, the short
// output shows the other significant differences, or else a sentence that there are none. Equal
// metrics appear only with --full.
func TestShortComparisonHidesNegligibleDifferences(t *testing.T) {
	t.Parallel()
	a, _ := acksOneAndAllResults(t)
	a.Warnings = []string{"a setting has no bearing"}
	options := render.TerminalOptions{Width: 100, Footer: "--full shows all rows"}
	same := renderComparison(t, mustCompare(t, a, a, compare.Options{}), options)
	if !strings.Contains(same, "\nNothing surely differs by 2 % or more in 20 runs of each with the same random numbers.\n") || strings.Contains(same, "truncated") {
		t.Errorf("the same twice:\n%s", same)
	}
	if !strings.Contains(same, "! A and B: a setting has no bearing\n") || !strings.Contains(same, options.Footer) {
		t.Errorf("a warning of both stands there twice, or the way to all rows not at all:\n%s", same)
	}

	build := func(elections, utilization float64) *result.Set {
		var runs []*resulttest.RunBuilder
		for range 20 {
			runs = append(runs, resulttest.NewRunBuilder().Count("acked", 100).Value("elections.clean", elections).Value("isr.shrinks", 1).Value("broker.utilization", utilization))
		}
		return resulttest.NewSet(t, resulttest.SampleHeader(), runs...)
	}
	other := renderComparison(t, mustCompare(t, build(1, 0.5), build(3, 0.501), compare.Options{}), options)
	if !strings.Contains(other, "elections.clean  1  3") || strings.Contains(other, "isr.shrinks") || strings.Contains(other, "utilization") {
		t.Errorf("only the elections differ by more than a little:\n%s", other)
	}
	failed := renderComparison(t, mustCompare(t, build(1, 0.5), build(1, 0.501), compare.Options{FailOnRegression: true}), options)
	if !strings.Contains(failed, "broker.utilization  50 %") {
		t.Errorf("what the comparison failed for is told, however little it is:\n%s", failed)
	}
}

func TestComparisonLinesFitWidth(t *testing.T) {
	t.Parallel()
	a, b := acksOneAndAllResults(t)
	c := mustCompare(t, a, b, compare.Options{FailOnRegression: true})
	c.A.Scenario = strings.Repeat("a-very-long-name", 20)
	c.B.Overrides = []string{strings.Repeat("x", 300) + "=1"}
	c.Warnings = append(c.Warnings, strings.Repeat("y", 300)+strings.Repeat(" word", 100))
	c.Rows[len(c.Rows)-1].Metric += "{group=" + strings.Repeat("g", 249) + "}"
	for width := 40; width <= 200; width++ {
		for i, line := range strings.Split(renderComparison(t, c, render.TerminalOptions{Width: width, Full: width%2 == 0}), "\n") {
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
	a, b := acksOneAndAllResults(t)
	c := mustCompare(t, a, b, compare.Options{})
	c.A.Scenario = "a|b <script> *c* \x1b[2J"
	var markdown bytes.Buffer
	if err := render.WriteComparisonMarkdown(&markdown, c); err != nil {
		t.Fatal(err)
	}
	if first, _, _ := strings.Cut(markdown.String(), "\n"); !strings.Contains(first, `a\|b &lt;script&gt; \*c\* ?\[2J`) {
		t.Errorf("the name came through as %s", first)
	}
	if strings.Contains(renderComparison(t, c, render.TerminalOptions{}), "\x1b") {
		t.Error("control characters came through to the terminal")
	}
}

// TestComparisonCountsAcksZeroLossAsSilentLoss checks that lost records sent with acks=0 are
// reported together with lost acknowledged records.
func TestComparisonCountsAcksZeroLossAsSilentLoss(t *testing.T) {
	t.Parallel()
	row := func(metric string, a, b float64) compare.Row {
		return compare.Row{Metric: metric, Column: "value", Unit: "records", Verdict: compare.Differs, A: compare.Estimate{Value: result.Figure(a)}, B: compare.Estimate{Value: result.Figure(b)}}
	}
	rows := []compare.Row{row("records.lost.acked", 600, 0), row("records.lost.unconfirmed", 0, 1117)}
	text, want := renderComparison(t, &compare.Comparison{Rows: rows}, render.TerminalOptions{Width: 120}), "A loses 600 records a run in silence, B 1,117."
	if !strings.Contains(text, want) {
		t.Errorf("want %s\n%s", want, text)
	}
}
