package render

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
)

func TestSummaryLeadsWithLargestLossAndPrintsEachLabelOnce(t *testing.T) {
	t.Parallel()
	text := oneLine(terminalText(t, zoneLossResult(map[string]float64{
		"records.lost.unconfirmed": 2, "records.lost.expired": 58, "records.lost.retention": 26000,
		"records.lost.skipped": 250000,
	})))
	rest := text
	for _, want := range []string{"skip about 250,000", "Lost retention deletes", "acks=0", "Failed sends timeouts"} {
		var found bool
		if _, rest, found = strings.Cut(rest, want); !found {
			t.Fatalf("%q is missing or out of order:\n%s", want, text)
		}
	}
	if n := strings.Count(text, " Lost "); n != 1 {
		t.Errorf("the label Lost appears %d times:\n%s", n, text)
	}
}

func TestTableKeepsTopicThatLosesRecords(t *testing.T) {
	t.Parallel()
	values := map[string]float64{"produce.stall": 10, "records.lost.unconfirmed{topic=t9}": 2}
	for i := range 10 {
		values[fmt.Sprintf("records.generated{topic=t%d}", i)] = 100
		values[fmt.Sprintf("produce.stall{topic=t%d}", i)] = float64(10 - i)
	}
	rows := overviewSections(zoneLossResult(values), nil)[0].Blocks[0].(*Table).Rows
	if len(rows) != maxTopicRows || rows[0].Name != "t0" || rows[len(rows)-1].Name != "t9" {
		t.Errorf("want %d rows from t0 to t9, got %v", maxTopicRows, rows)
	}
}

func TestTableKeepsTopicThatFailsAnObjective(t *testing.T) {
	t.Parallel()
	values := map[string]float64{"produce.stall": 10}
	for i := range 10 {
		values[fmt.Sprintf("records.generated{topic=t%d}", i)] = 100
		values[fmt.Sprintf("produce.stall{topic=t%d}", i)] = float64(10 - i)
		if i > 1 {
			values[fmt.Sprintf("records.lost.expired{topic=t%d}", i)] = 2
		}
	}
	set := zoneLossResult(values)
	set.Objectives = []result.ObjectiveResult{{
		Expression: "max(produce.stall{topic=t1}) < 5 s", Metric: "produce.stall{topic=t1}", Verdict: result.Fail,
	}}

	rows := overviewSections(set, nil)[0].Blocks[0].(*Table).Rows
	if rows[0].Name != "t0" || rows[1].Name != "t1" {
		t.Errorf("want the worst topic t0 and the failing t1, got %v", rows)
	}
}

func TestEveryCellThatFailsAnObjectiveIsRed(t *testing.T) {
	t.Parallel()
	set := zoneLossResult(map[string]float64{
		"records.lost.acked{topic=clickstream}": 500, "records.lost.acked{topic=payments}": 20,
	})
	for limit, want := range map[float64]Style{0: StyleError, 100: StyleNormal} {
		set.Objectives = []result.ObjectiveResult{{
			Expression: fmt.Sprint("records.lost.acked <= ", limit), Metric: "records.lost.acked", Limit: limit,
			Verdict: result.Fail,
		}}
		rows := topicTable(set).Rows
		if first, second := rows[0].CellStyles[0], rows[1].CellStyles[0]; first != StyleError || second != want {
			t.Errorf("with a limit of %v, the cells are %s and %s", limit, first.cssClass(), second.cssClass())
		}
	}
}

func TestEffectThatNamesFailingObjectiveIsNotGreen(t *testing.T) {
	t.Parallel()
	const effect = "no records are lost. The objective rebalances < 9 still fails"
	set := &result.Set{Cause: &result.Cause{Cures: []result.Fix{{Setting: "acks=all", Improvement: effect}}}}
	if line := fixLines(set)[1]; line.Text != effect || line.Style == StyleSuccess {
		t.Errorf("the effect is %+v", line)
	}
}

func TestPageOfDayHasVerdictsAndFirstChartAboveCauses(t *testing.T) {
	t.Parallel()
	set := dayWithYear(result.Fail)
	set.Grid = result.Grid{Step: set.About.Duration / 2, Count: 3}
	values := []float64{90, 90, 90}
	set.Series = []result.SeriesSummary{{Name: "records.generated", Mean: values, Min: values, Max: values}}
	if !plot.HasDayChart(set) {
		t.Fatal("the result has no day chart")
	}

	var page strings.Builder
	if err := WriteHTML(&page, set); err != nil {
		t.Fatal(err)
	}
	above, _, hasCause := strings.Cut(page.String(), "<dt>Why</dt>")
	if !hasCause || !strings.Contains(above, "<figure") || !strings.Contains(above, `<ul class="outcomes">`) {
		t.Error("the verdicts and the first chart do not precede the cause")
	}
}
