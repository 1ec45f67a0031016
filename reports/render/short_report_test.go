package render

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
)

func shortText(t *testing.T, set *result.Set) string {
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
	messages.Check(t, "the year passes", shortText(t, set))
	messages.Check(t, "the year fails", shortText(t, dayWithYear(result.Fail)))
	set.Yearly = nil
	set.Objectives = nil
	messages.Check(t, "no year", shortText(t, set))
}

func TestColourOfVerdictFollowsObjectives(t *testing.T) {
	t.Parallel()
	for _, v := range []result.Verdict{result.Pass, result.Fail, result.Inconclusive} {
		for _, values := range []map[string]float64{nil, {"records.lost.acked": 5}, {"produce.stall": 120}} {
			set := zoneLossResult(values)
			set.Objectives = []result.ObjectiveResult{{Expression: "rebalances < 9", Metric: "rebalances", Verdict: v}}
			for _, d := range []*Document{shortReport(set), resultReport(set)} {
				if d.Verdict.Style != verdictStyle(v) {
					t.Errorf("%v with %v: the verdict is %s", v, values, d.Verdict.Style.cssClass())
				}
			}
		}
	}
}

func TestShortReportHasEveryKindOfLoss(t *testing.T) {
	t.Parallel()
	values := map[string]float64{}
	for i, name := range result.LostRecordMetricNames {
		values[name] = float64(10 + i)
	}
	values["records.lost.acked{topic=clickstream}"] = 10
	text := strings.Join(strings.Fields(shortText(t, zoneLossResult(values))), " ")
	if !strings.Contains(text, "clickstream 10 ") {
		t.Errorf("the table lacks the acknowledged records:\n%s", text)
	}
	for _, kind := range RecordLossKinds[1:] {
		if !strings.Contains(text, kind.PluralDescription.String()+" (") {
			t.Errorf("the summary lacks %s:\n%s", kind.MetricName, text)
		}
	}
}
