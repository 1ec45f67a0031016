package render

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

func terminalText(t *testing.T, set *result.Set) string {
	t.Helper()
	var out strings.Builder
	if err := WriteTerminal(&out, set, TerminalOptions{}); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// dayWithYear returns a day that loses records, and whose yearly objective has the given verdict.
func dayWithYear(v result.Verdict) *result.Set {
	set := zoneLossResult(map[string]float64{
		"records.lost.acked": 120, "records.truncated": 460, "loss.bound.acked": 5600,
		"records.lost.acked{topic=clickstream}": 120, "records.lost.acked{topic=payments}": 0,
		"lag.time{group=billing}": 45, "lag.time": 45, "consumers.time": 78 * 3600,
	})
	set.Origin = result.Simulated
	set.About.Duration = 24 * time.Hour
	set.Yearly = resultWithMetrics(gaugeMetric("durability.acked.nines", 7.4),
		gaugeMetric("durability.acked.nines{topic=clickstream}", 7.3),
		gaugeMetric("durability.acked.nines{topic=payments}", 13), gaugeMetric("loss.probability", 1),
		gaugeMetric("records.lost.acked", 9100))
	set.Yearly.Years = &result.YearlyResult{Span: 1}
	set.Yearly.Guarantees = []result.Guarantee{{Kind: "copies", Settings: []string{"acks=1"}}}
	const metric = "durability.acked.nines{period=year}"
	set.Objectives = []result.ObjectiveResult{{
		Expression: metric + " >= 7", Metric: metric, Verdict: v, Observed: 7.4, Unit: "nines",
		CI95: result.Interval{Low: 7.3, High: 7.5},
	}}
	if v == result.Fail {
		set.Objectives[0].Expression = metric + " >= 9"
		set.Yearly.Cause = &result.Cause{Metric: "records.lost.acked", Why: "a paused leader truncated its log"}
	}
	return set
}

func TestFirstScreenOfDayHasTheAnswer(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	set := dayWithYear(result.Pass)
	messages.Check(t, "the year passes", terminalText(t, set))
	messages.Check(t, "the year fails", terminalText(t, dayWithYear(result.Fail)))
	set.Yearly = nil
	set.Objectives = nil
	messages.Check(t, "no year", terminalText(t, set))
}

func TestColourOfVerdictFollowsObjectives(t *testing.T) {
	t.Parallel()
	for _, v := range []result.Verdict{result.Pass, result.Fail, result.Inconclusive} {
		for _, values := range []map[string]float64{nil, {"records.lost.acked": 5}, {"produce.stall": 120}} {
			set := zoneLossResult(values)
			set.Objectives = []result.ObjectiveResult{{Expression: "rebalances < 9", Metric: "rebalances", Verdict: v}}
			if style := resultReport(set).Verdict.Style; style != verdictStyle(v) {
				t.Errorf("%v with %v: the verdict is %s", v, values, style.cssClass())
			}
		}
	}
}

func TestSummaryHasEveryKindOfLoss(t *testing.T) {
	t.Parallel()
	values := map[string]float64{"records.lost.acked{topic=clickstream}": 10}
	for i, kind := range lossKinds {
		values[kind.metric] = float64(10 - i) // The acknowledged records lead, or only the table would have them.
	}
	text := strings.ToLower(oneLine(terminalText(t, zoneLossResult(values))))
	for _, name := range result.LostRecordMetricNames {
		if want := lossKindOf(name).clause("about ", values[name]); !strings.Contains(text, want) {
			t.Errorf("the summary lacks %q:\n%s", want, text)
		}
	}
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// crowdedResult has n items for each list of the summary. The word "item" occurs once in each.
func crowdedResult(n int) *result.Set {
	values := map[string]float64{"records.out_of_order": 5, "records.retried": 5}
	for _, name := range result.LostRecordMetricNames {
		values[name] = 5
	}
	for i := range n {
		values[fmt.Sprintf("lag.time{group=group-item-%03d}", i)] = 1
		values[fmt.Sprintf("records.generated{topic=topic-item-%03d}", i)] = 1
		values[fmt.Sprintf("records.lost.acked{topic=topic-item-%03d}", i)] = 0
	}

	set := zoneLossResult(values)
	set.Cause = &result.Cause{Metric: "rebalances", Why: "the root cause"}
	for i := range n {
		set.About.Doubts = append(set.About.Doubts, fmt.Sprintf("caveat-item-%03d", i))
		set.Warnings = append(set.Warnings, diag.FaultSkipped.Warningf("warning-item-%03d", i))
		set.Objectives = append(set.Objectives,
			result.ObjectiveResult{Expression: fmt.Sprintf("pass-item-%03d", i), Verdict: result.Pass},
			result.ObjectiveResult{Expression: fmt.Sprintf("fail-item-%03d", i), Verdict: result.Fail})
		set.Cause.Others = append(set.Cause.Others, result.OtherCause{
			Why: fmt.Sprintf("cause-item-%03d", i), Objective: len(set.Objectives), NoFix: &result.NoFix{},
		})
	}
	return set
}

func TestSummaryDoesNotGrowWithTheScenario(t *testing.T) {
	t.Parallel()
	large := terminalText(t, crowdedResult(20))
	larger := terminalText(t, crowdedResult(90))
	if strings.Count(large, "\n") != strings.Count(larger, "\n") {
		t.Errorf("got:\n%s\nand:\n%s", large, larger)
	}
	golden.File(t, "testdata/crowded.txt", large)
}

func TestFullOutputHasTheSummaryAndWhatItsLimitsLeaveOut(t *testing.T) {
	t.Parallel()
	const n = 20
	set := crowdedResult(n)
	var terminal, markdown, page strings.Builder
	err := errors.Join(WriteTerminal(&terminal, set, TerminalOptions{ShowAllTables: true}),
		WriteMarkdown(&markdown, set), WriteHTML(&page, set))
	if err != nil {
		t.Fatal(err)
	}

	summary, _, _ := strings.CutLast(terminalText(t, set), "\n\n")
	if !strings.HasPrefix(terminal.String(), summary) {
		t.Errorf("--full does not start with the summary:\n%s", &terminal)
	}
	references := regexp.MustCompile(`more under "([^"]+)"`).FindAllStringSubmatch(oneLine(summary), -1)
	for _, reference := range nonempty.List(t, references) {
		title := reference[1]
		if !strings.Contains(terminal.String(), "\n"+title+"\n") || !strings.Contains(page.String(), title+"</h2>") {
			t.Errorf("there is no section %q", title)
		}
	}

	for _, list := range []string{"group", "topic", "caveat", "warning", "pass", "fail", "cause"} {
		for i := range n {
			item := fmt.Sprintf("%s-item-%03d", list, i)
			for _, text := range []string{terminal.String(), markdown.String(), page.String()} {
				if !strings.Contains(text, item) {
					t.Fatalf("%s is missing from:\n%s", item, text)
				}
			}
		}
	}
}

func TestNarrowTerminalLosesNoColumn(t *testing.T) {
	t.Parallel()
	var s Section
	s.AddRows([]string{"name", "first", "second", "third"})
	s.AddRows([]string{"row", strings.Repeat("1", 20), strings.Repeat("2", 20), strings.Repeat("3", 20)})
	want := "name first row 11111111111111111111 name second row 22222222222222222222 " +
		"name third row 33333333333333333333"
	if got := oneLine(string(PlainText(40, s))); got != want {
		t.Errorf("got %q", got)
	}
}
