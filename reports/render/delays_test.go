package render

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
)

func TestSummaryReportsCatchUpTimeOfNamedGroup(t *testing.T) {
	t.Parallel()
	set := resultWithMetrics(
		gaugeMetric("lag.drain", 116), gaugeMetric("lag.drain{group=a}", 19), gaugeMetric("lag.drain{group=b}", 116),
		gaugeMetric("lag.time", 70), gaugeMetric("lag.time{group=a}", 70), gaugeMetric("lag.time{group=b}", 40))
	if got, want := summaryText(summarizeLag(set)), "lag of group a reached 70 s; clearing most of the backlog took 19 s"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestSummaryDistinguishesSlowWritesFromStalls(t *testing.T) {
	t.Parallel()
	for latency, want := range map[float64]string{
		4:   "stalled for up to 3 s on a partition",
		100: "were slow, so records queued for up to 100 s before their acknowledgement. The longest complete stall of a partition was 3 s",
	} {
		set := resultWithMetrics(gaugeMetric("produce.latency", latency), gaugeMetric("produce.stall", 3))
		if got := summaryText(summarizeWriteStalls(set)); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestOverloadIsReportedAsLossAndNotAsOutage(t *testing.T) {
	t.Parallel()
	set := resultWithMetrics(gaugeMetric("produce.latency", 120), gaugeMetric("produce.stall", 36000), gaugeMetric("lag.time", 180),
		gaugeMetric("records.generated", 1000), gaugeMetric("records.lost.expired", 7), gaugeMetric("records.phantom", 5))
	set.Objectives = []result.ObjectiveResult{{Expression: "max(lag.time) < 60 s", Metric: "lag.time", Verdict: result.Fail}}
	if got := summaryText(summarizeWriteStalls(set)); !strings.Contains(got, "That partition was online") {
		t.Error(got)
	}
	if got := resultVerdict(set, collectFindings(set)).headline; !strings.HasPrefix(got, "0.7 % of the records are lost, and the objective fails") {
		t.Error(got)
	}
}
