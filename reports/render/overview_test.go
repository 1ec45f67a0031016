package render

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
)

func TestWorstTopicComesFirstAndOnlyJudgedCellsHaveColour(t *testing.T) {
	t.Parallel()
	set := zoneLossResult(map[string]float64{
		"records.lost.acked": 30, "records.lost.acked{topic=clickstream}": 10, "records.lost.acked{topic=payments}": 20,
		"produce.stall": 9, "produce.stall{topic=clickstream}": 9, "produce.stall{topic=payments}": 5,
	})
	set.Objectives = []result.ObjectiveResult{
		{Metric: "records.lost.acked{topic=clickstream}", Verdict: result.Pass},
		{Expression: "max(produce.stall) < 6 s", Metric: "produce.stall", Limit: 6, Verdict: result.Fail},
		{
			Expression: "p50(produce.stall{topic=payments}) < 1 s",
			Metric:     "produce.stall{topic=payments}",
			Verdict:    result.Pass,
		},
	}

	rows := topicTable(set).Rows
	if len(rows) != 2 || rows[0].Name != "payments" || !slices.Equal(rows[0].Cells, []string{"20", "5 s"}) ||
		!slices.Equal(rows[0].CellStyles, []Style{StyleNormal, StyleNormal}) ||
		!slices.Equal(rows[1].CellStyles, []Style{StyleSuccess, StyleError}) {
		t.Errorf("got the rows %+v", rows)
	}
}

func TestLongListIsFoldedOnlyOnTheFirstScreen(t *testing.T) {
	t.Parallel()
	values := map[string]float64{"lag.time": 21}
	for i := range 20 {
		values[fmt.Sprintf("lag.time{group=g%02d}", i)] = float64(2 + i)
	}
	set := zoneLossResult(values)

	short := terminalText(t, set)
	if !strings.Contains(short, "\ng19 ") || strings.Contains(short, "g00") ||
		!strings.Contains(short, "15 more under") {
		t.Errorf("want the five groups that lag most:\n%s", short)
	}
	if all := sectionText(t, allRowsSection(set), TerminalOptions{ShowAllTables: true}); !strings.Contains(all, "g00") {
		t.Errorf("the full list lacks a group:\n%s", all)
	}
}

func TestWorstCaseDoesNotHideRecordsThatWereRead(t *testing.T) {
	t.Parallel()
	set := zoneLossResult(map[string]float64{"records.generated{topic=payments}": 1})
	set.Objectives = []result.ObjectiveResult{{Metric: "loss.worst.acked{faults=1}", Verdict: result.Fail}}

	for truncated, want := range map[float64]string{150: "", 9000: "remove 9,000 records from payments"} {
		byTopic := map[string][result.LossMeasureCount]float64{"{topic=payments}": {100, truncated, 100}}
		set.WorstCases = []result.WorstCase{{Faults: 1, ByTopic: byTopic}}

		if got := describeWorstTruncation(set); !strings.Contains(got, want) || (want == "") != (got == "") {
			t.Errorf("%v removed records got the note %q", truncated, got)
		}
	}
}

func TestLowerBoundOfTheWorstCaseSaysSoEverywhere(t *testing.T) {
	t.Parallel()
	set := zoneLossResult(map[string]float64{"records.generated{topic=payments}": 1})
	set.Objectives = []result.ObjectiveResult{{
		Expression: "loss.worst.acked{faults=1} == 0", Metric: "loss.worst.acked{faults=1}", Verdict: result.Fail,
		Observed: 9000, Unit: "records", IsLowerBound: true,
	}}
	loss := result.WorstLoss{Found: 9000, Bound: 1e6, IsLowerBound: true, Story: []string{"broker 1 freezes"}}
	set.WorstCases = []result.WorstCase{{
		Faults: 1, Tried: 1, Acked: loss, Truncated: loss, Total: loss,
		ByTopic: map[string][result.LossMeasureCount]float64{"{topic=payments}": {9000, 9000, 9000}},
	}}

	for _, text := range []string{
		terminalText(t, set), string(PlainText(200, WorstCaseSection(set.WorstCases))),
		describeObserved(set, &set.Objectives[0]),
	} {
		text = strings.ReplaceAll(oneLine(text), "≥", "at least")
		if n := strings.Count(text, "9,000"); n == 0 || strings.Count(text, "at least 9,000") != n {
			t.Errorf("got: %s", text)
		}
	}
}

func TestTopicWithoutGroupIsNamedBesideALossOfUnreadRecords(t *testing.T) {
	t.Parallel()
	set := zoneLossResult(map[string]float64{
		"lag.time": 45, "lag.time{group=billing}": 45, "records.lost.acked{topic=payments}": 0,
	})
	set.About.UnreadTopics = []string{"{cluster=west,topic=payments}"}
	set.WorstCases = []result.WorstCase{{
		Faults: 1, Acked: result.WorstLoss{Found: 9000}, Truncated: result.WorstLoss{Found: 9000},
	}}

	for measure, isNamed := range map[string]bool{"acked": true, "truncated": false, "total": false} {
		set.Objectives = []result.ObjectiveResult{
			{Metric: "loss.worst." + measure + "{faults=1}", Verdict: result.Pass},
		}
		if text := terminalText(t, set); strings.Contains(text, "No group reads topic payments in west") != isNamed {
			t.Errorf("with a limit on the %s loss, got:\n%s", measure, text)
		}
	}
}

func TestSecondFailedObjectiveHasItsCauseAndEffect(t *testing.T) {
	t.Parallel()
	fixWith := func(flag string) []result.Fix {
		return []result.Fix{{Setting: "change it", Improvement: "it helps", Overrides: []string{flag}}}
	}
	set := dayWithYear(result.Fail)
	set.Yearly.Cause.Cures = fixWith("a=1")
	set.Objectives = append(set.Objectives,
		result.ObjectiveResult{Metric: "loss.worst.acked{faults=1}", Verdict: result.Fail})

	for flag, want := range map[string]int{"a=1": 1, "b=1": 2} { // The same fix is listed once.
		set.WorstCases = []result.WorstCase{{Faults: 1, Acked: result.WorstLoss{
			Found: 9000, Story: []string{"broker 1 freezes"}, Cause: "the leader was paused", Cures: fixWith(flag),
		}}}

		text := strings.Join(strings.Fields(terminalText(t, set)), " ")
		hasCause := strings.Contains(text, "Sequence Broker 1 freezes. Why the leader was paused")
		if strings.Count(text, "Effect it helps") != want || hasCause != (want == 2) {
			t.Errorf("with the fix %s, got: %s", flag, text)
		}
	}
}

func TestMetObjectivesDoNotHideALoss(t *testing.T) {
	t.Parallel()
	headline := resultReport(dayWithYear(result.Pass)).Verdict.Headline
	if !strings.Contains(headline, "met, although about 120 acknowledged records are lost") {
		t.Errorf("got the headline %q", headline)
	}
}

func TestPlaygroundShowsThePreviousFigureOfAChangedCell(t *testing.T) {
	t.Parallel()
	previous := zoneLossResult(map[string]float64{"records.lost.acked{topic=payments}": 20, "lag.time{group=g}": 5})
	set := zoneLossResult(map[string]float64{"records.lost.acked{topic=payments}": 0, "lag.time{group=g}": 5})
	if page := SummaryHTML(set, previous); !strings.Contains(page, ">20 → 0<") || strings.Count(page, "→") != 1 {
		t.Errorf("got:\n%s", page)
	}
}

func TestSummaryStatesWhatPreventsAWorstCaseWithoutObjective(t *testing.T) {
	t.Parallel()
	set := zoneLossResult(nil)
	set.Objectives = []result.ObjectiveResult{{Metric: "loss.worst.acked{faults=1}", Verdict: result.Pass}}
	set.WorstCases = []result.WorstCase{{
		Faults: 1, Acked: result.WorstLoss{Found: 9000, Prevention: []string{"acks=all"}, Subject: "topic clickstream"},
	}}
	if text := terminalText(t, set); !strings.Contains(text, "acks=all, for topic clickstream") {
		t.Errorf("got:\n%s", text)
	}
}

func TestSummaryHasNoFixIfAllObjectivesPass(t *testing.T) {
	t.Parallel()
	set := dayWithYear(result.Pass)
	set.Cause = &result.Cause{
		Metric: "records.lost.acked", Why: "the leader died",
		Cures: []result.Fix{{Setting: "use acks=all", Overrides: []string{"producers.app.config.acks=all"}}},
	}
	if text := terminalText(t, set); strings.Contains(text, "acks=all") || !strings.Contains(text, "the leader died") {
		t.Errorf("want the cause without its fix:\n%s", text)
	}

	set.Objectives = nil
	if text := terminalText(t, set); !strings.Contains(text, "--set producers.app.config.acks=all") {
		t.Errorf("want the fix if there are no objectives:\n%s", text)
	}
}

func TestChartOfTheYearShowsTheWeakestTopic(t *testing.T) {
	t.Parallel()
	set := dayWithYear(result.Pass)
	for _, topic := range []string{"clickstream", "payments"} {
		set.Yearly.Years.SetTopicLosses("records.lost.acked{topic="+topic+"}",
			[]result.LossByCause{{Cause: "a broker freezes", Lost: "lost.acked", Records: 5, Often: 1}})
	}
	if chart := weakestTopicChart(set); chart == nil || !strings.Contains(chart.Title, "clickstream") {
		t.Errorf("got the chart %+v", chart)
	}
}
