package render

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// resultWithMetrics returns a single-run result with the given metrics, which must be sorted by
// name.
func resultWithMetrics(metrics ...result.Metric) *result.Set {
	return &result.Set{Replications: 1, Metrics: metrics}
}

func gaugeMetric(name string, value float64) result.Metric {
	return result.Metric{Name: name, Kind: result.Gauge, Mean: value, Samples: []result.PerRunValues{{Name: "value", Values: []float64{value}}}}
}

func timeSeriesOf(name string, values ...float64) result.SeriesSummary {
	return result.SeriesSummary{Name: name, Mean: values, Min: values, Max: values}
}

func summaryText(lines []summaryLine) (text string) {
	for _, s := range lines {
		text += s.text
	}
	return text
}

func TestSummaryReportsTruncatedRecords(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		lost, truncated float64
		want            string
	}{
		{0, 0, "nothing"},
		{0, 7, "no unread records. In addition, 7 acknowledged records were truncated from the log, but only after consumers had read them. They do not count as lost, although a replay would miss them"},
		{5, 5, "5 acknowledged records (5 %)"},
		{5, 7, "5 acknowledged records (5 %). Another 2 acknowledged records were truncated from the log, but only after consumers had read them. They do not count as lost, although a replay would miss them"},
	} {
		set := resultWithMetrics(gaugeMetric("records.generated", 100), gaugeMetric("records.lost.acked", c.lost), gaugeMetric("records.truncated", c.truncated))
		if got := summaryText(summarizeLosses(set)); got != c.want {
			t.Errorf("%v lost and %v truncated: %q, want %q", c.lost, c.truncated, got, c.want)
		}
	}
}

func TestSummaryExplainsLowConsumerLagDuringLongOutage(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		outage, expired float64
		want            bool
	}{{4 * 3600, 10, true}, {4 * 3600, 0, false}, {120, 10, false}} {
		set := resultWithMetrics(gaugeMetric("lag.time", 113), gaugeMetric("leader.failover", c.outage), gaugeMetric("records.lost.expired", c.expired))
		if got := summaryText(summarizeLag(set)); strings.Contains(got, "Lag excludes records that producers failed to write") != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestSummaryReportsTimeOfPeakLag(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		model      string
		lagSeconds []float64
		lagRecords []float64
		want       string
	}{
		{"flow", []float64{0, 0, 100, 0, 0, 0}, []float64{0, 0, 9, 0, 0, 0}, "lag of group g reached 100 s (about 30 s into the run); the group caught up at 40 s"},
		{"flow", []float64{0, 9, 20, 50, 80, 100}, []float64{0, 9, 7, 5, 3, 1}, "lag of group g reached 100 s (about 90 s into the run); clearing most of the backlog took 60 s"},
		// The peak lag fell between two points of the time series, so the summary gives no time for
		// it.
		{"batch", []float64{0, 0, 0, 2, 0, 0}, []float64{0, 0, 0, 1, 0, 0}, "lag of group g reached 100 s; clearing most of the backlog took 60 s"},
	} {
		set := resultWithMetrics(gaugeMetric("lag.drain", 60), gaugeMetric("lag.time", 100), gaugeMetric("lag.time{group=g}", 100))
		set.Plane, set.Grid, set.About.Duration = c.model, result.Grid{Step: 20 * time.Second, Count: 6}, time.Hour
		set.Series = []result.SeriesSummary{timeSeriesOf("lag.records{group=g}", c.lagRecords...), timeSeriesOf("lag.time{group=g}", c.lagSeconds...)}
		if got := summaryText(summarizeLag(set)); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}

func TestSummaryNotesThatClientsAreAssumedToSurviveZoneLoss(t *testing.T) {
	t.Parallel()
	set := resultWithMetrics()
	set.About.Faults = []result.Fault{{Words: "rack loss: rack a", Kind: scenario.RackLoss}}
	if got := summaryText(summarizeZoneLossAssumption(set)); !strings.Contains(got, "producers and consumers keep running") {
		t.Errorf("a zone loss: %q", got)
	}
	set.About.Faults = append(set.About.Faults, result.Fault{Words: "consumer crash: member 1 of g", Kind: scenario.ConsumerCrash})
	if got := summaryText(summarizeZoneLossAssumption(set)); !strings.Contains(got, "unless another fault stops them; if they run in the cluster's zones, add `zones: all`") {
		t.Errorf("a zone loss in which a consumer dies too: %q", got)
	}
	set.About.ZoneClients = "a lost zone takes down 1 of 3 members of g until it returns"
	if got := summaryText(summarizeZoneLossAssumption(set)); got != set.About.ZoneClients {
		t.Errorf("a zone loss that takes clients down: %q", got)
	}
}

func TestSummaryReportsLeaderImbalance(t *testing.T) {
	t.Parallel()
	for want, leaders := range map[string][]float64{
		"the brokers lead 0 to 9 partitions each, instead of at most 4": {3, 6, 0, 0, 0, 6, 9, 6, 6},
		"": {4, 5, 4, 4, 3, 4, 4, 4, 4},
	} {
		set := resultWithMetrics()
		for b, n := range leaders {
			set.Series = append(set.Series, timeSeriesOf("leaders{broker="+format.Number(float64(b+1))+"}", n))
		}
		if got, _, _ := strings.Cut(summaryText(summarizeLeaderImbalance(set)), ";"); got != want {
			t.Errorf("%v: %q, want %q", leaders, got, want)
		}
	}
}
