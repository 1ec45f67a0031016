package render_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/reports/compare"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
)

// pairOf is twenty replications of a leader that falls silent, with acks=1 and with
// acks=all, as they might come out.
func pairOf(t *testing.T) (a, b *result.Set) {
	t.Helper()
	side := func(all bool) *result.Set {
		var runs []*resulttest.Run
		for i := range 20 {
			wave := float64(i * 7 % 20) // the same for both
			lost, slow, stall := 3000+10*wave, 5.2, 15+0.001*wave
			if all {
				lost, slow, stall = 0, 6.1+0.01*wave, stall+0.1
			}
			r := resulttest.NewRun().Count("acked", 36_000).Count("delivered", 36_000-lost).Count("lost.acked", lost).
				Count("truncated", lost).Count("duplicated.consumed", float64(i%3)*100).
				Value("produce.stall", stall).Value("leaderless.time", 0).
				Value("loss.bound.acked", lost*2).
				Ratio("produce.availability", 95-slow+0.02*wave, 100).
				Value("elections.clean", 1).Value("lag.drain", float64((i*13+int(lost))%7)).
				Distribution("produce.latency", int64(slow*1e6), int64(slow*1e6), int64(1e9*stall)).
				Distribution("network.in", int64(4e5+1e3*wave+3e4*slow)).
				Distribution("leader.failover")
			runs = append(runs, r)
		}
		h := resulttest.Header()
		h.Scenario = "leader-pause-15s"
		if all {
			h.SpecSHA256 = "00" + h.SpecSHA256[2:]
		}
		return resulttest.Set(t, h, runs...)
	}
	return side(false), side(true)
}

func compared(t *testing.T, a, b *result.Set, o compare.Options) *compare.Comparison {
	t.Helper()
	o.Alpha, o.Version = 0.05, "0.1.0"
	c, err := compare.Compare(compare.Input{Set: a}, compare.Input{Set: b, Changes: []string{"producers.playback.config.acks=all"}}, o)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func comparisonText(t *testing.T, c *compare.Comparison, options render.TerminalOptions) string {
	t.Helper()
	var b bytes.Buffer
	if err := render.Comparison(&b, c, options); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestComparisonGoldens(t *testing.T) {
	t.Parallel()
	a, b := pairOf(t)
	c := compared(t, a, b, compare.Options{Gate: true, Percent: 1})
	for _, width := range []int{40, 80, 120} {
		golden(t, fmt.Sprintf("comparison-%d.txt", width), comparisonText(t, c, render.TerminalOptions{Width: width, Full: true}))
	}
	golden(t, "comparison-first-80.txt", comparisonText(t, c, render.TerminalOptions{Width: 80, More: "--full shows all rows"}))
	coloured := comparisonText(t, c, render.TerminalOptions{Width: 80, Colour: true, Full: true})
	golden(t, "comparison-colour-80.txt", coloured)
	plain := coloured
	for _, code := range []string{"\x1b[0m", "\x1b[1m", "\x1b[2m", "\x1b[31m", "\x1b[32m", "\x1b[33m"} {
		plain = strings.ReplaceAll(plain, code, "")
	}
	if plain != comparisonText(t, c, render.TerminalOptions{Width: 80, Full: true}) {
		t.Error("without its colours the comparison is another")
	}
	b.Seed, b.Plane, b.Partial = 2, "flow", true
	golden(t, "comparison-unpaired-80.txt", comparisonText(t, compared(t, a, b, compare.Options{}), render.TerminalOptions{Width: 80, Full: true}))
	var markdown bytes.Buffer
	if err := render.ComparisonMarkdown(&markdown, c); err != nil {
		t.Fatal(err)
	}
	golden(t, "comparison.md", markdown.String())
}

// TestComparisonOfWhatHardlyDiffers: where nothing differs of what people ask first, whatever else surely
// does is told, and otherwise one sentence says that there is nothing. What is the same stands in --full.
func TestComparisonOfWhatHardlyDiffers(t *testing.T) {
	t.Parallel()
	a, _ := pairOf(t)
	a.Warnings = []string{"a setting has no bearing"}
	options := render.TerminalOptions{Width: 100, More: "--full shows all rows"}
	same := comparisonText(t, compared(t, a, a, compare.Options{}), options)
	if !strings.Contains(same, "\nNothing surely differs by 2 % or more in 20 runs of each with the same random numbers.\n") || strings.Contains(same, "truncated") {
		t.Errorf("the same twice:\n%s", same)
	}
	if !strings.Contains(same, "! A and B: a setting has no bearing\n") || !strings.Contains(same, options.More) {
		t.Errorf("a warning of both stands there twice, or the way to all rows not at all:\n%s", same)
	}

	of := func(elections, used float64) *result.Set {
		var runs []*resulttest.Run
		for range 20 {
			runs = append(runs, resulttest.NewRun().Count("acked", 100).Value("elections.clean", elections).Value("isr.shrinks", 1).Value("broker.utilization", used))
		}
		return resulttest.Set(t, resulttest.Header(), runs...)
	}
	other := comparisonText(t, compared(t, of(1, 0.5), of(3, 0.501), compare.Options{}), options)
	if !strings.Contains(other, "elections.clean  1  3") || strings.Contains(other, "isr.shrinks") || strings.Contains(other, "utilization") {
		t.Errorf("only the elections differ by more than a little:\n%s", other)
	}
	failed := comparisonText(t, compared(t, of(1, 0.5), of(1, 0.501), compare.Options{Gate: true}), options)
	if !strings.Contains(failed, "broker.utilization  50 %") {
		t.Errorf("what the comparison failed for is told, however little it is:\n%s", failed)
	}
}

func TestNoLineOfAComparisonIsLongerThanTheWidth(t *testing.T) {
	t.Parallel()
	a, b := pairOf(t)
	c := compared(t, a, b, compare.Options{Gate: true})
	c.A.Scenario = strings.Repeat("a-very-long-name", 20)
	c.B.Changes = []string{strings.Repeat("x", 300) + "=1"}
	c.Warnings = append(c.Warnings, strings.Repeat("y", 300)+strings.Repeat(" word", 100))
	c.Rows[len(c.Rows)-1].Metric += "{group=" + strings.Repeat("g", 249) + "}"
	for width := 40; width <= 200; width++ {
		for i, line := range strings.Split(comparisonText(t, c, render.TerminalOptions{Width: width, Full: width%2 == 0}), "\n") {
			if n := utf8.RuneCountInString(line); n > width {
				t.Fatalf("width %d, line %d has %d columns: %s", width, i+1, n, line)
			}
		}
	}
}

// TestMarkdownIsNoMarkup: names may hold what Markdown or a terminal would act upon.
func TestMarkdownIsNoMarkup(t *testing.T) {
	t.Parallel()
	a, b := pairOf(t)
	c := compared(t, a, b, compare.Options{})
	c.A.Scenario = "a|b <script> *c* \x1b[2J"
	var markdown bytes.Buffer
	if err := render.ComparisonMarkdown(&markdown, c); err != nil {
		t.Fatal(err)
	}
	if first, _, _ := strings.Cut(markdown.String(), "\n"); !strings.Contains(first, `a\|b &lt;script&gt; \*c\* ?\[2J`) {
		t.Errorf("the name came through as %s", first)
	}
	if strings.Contains(comparisonText(t, c, render.TerminalOptions{}), "\x1b") {
		t.Error("control characters came through to the terminal")
	}
}

// TestWhatIsLostInSilence: what was sent with acks=0 and is gone counts like acknowledged records.
func TestWhatIsLostInSilence(t *testing.T) {
	t.Parallel()
	row := func(metric string, a, b float64) compare.Row {
		return compare.Row{Metric: metric, Column: "value", Unit: "records", Verdict: compare.Differs, A: compare.Value{Value: result.Figure(a)}, B: compare.Value{Value: result.Figure(b)}}
	}
	rows := []compare.Row{row("records.lost.acked", 600, 0), row("records.lost.unconfirmed", 0, 1117)}
	text, want := comparisonText(t, &compare.Comparison{Rows: rows}, render.TerminalOptions{Width: 120}), "A loses 600 records a run in silence, B 1,117."
	if !strings.Contains(text, want) {
		t.Errorf("want %s\n%s", want, text)
	}
}
