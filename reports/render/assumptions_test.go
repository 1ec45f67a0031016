package render

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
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
	return result.Metric{
		Name:    name,
		Kind:    result.Gauge,
		Mean:    value,
		Samples: []result.PerRunValues{{Name: "value", Values: []float64{value}}},
	}
}

func timeSeriesOf(name string, values ...float64) result.SeriesSummary {
	return result.SeriesSummary{Name: name, Mean: values, Min: values, Max: values}
}

func summaryText(lines []SummaryLine) (text string) {
	for _, s := range lines {
		text += s.Text
	}
	return text
}

func TestSummaryReportsTruncatedRecords(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct{ lost, truncated float64 }{{0, 0}, {0, 7}, {5, 5}, {5, 7}} {
		set := resultWithMetrics(gaugeMetric("records.generated", 100), gaugeMetric("records.lost.acked", c.lost),
			gaugeMetric("records.truncated", c.truncated))
		messages.Check(t, fmt.Sprintf("%+v", c), labelledLines(findingLines(set)))
	}
}

func TestSummaryExplainsLowConsumerLagDuringLongOutage(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct{ outage, expired float64 }{{4 * 3600, 10}, {4 * 3600, 0}, {120, 10}} {
		set := resultWithMetrics(gaugeMetric("lag.time", 113), gaugeMetric("leader.failover", c.outage),
			gaugeMetric("records.lost.expired", c.expired))
		messages.Check(t, fmt.Sprintf("%+v", c), lagFinding(set, "").details)
	}
}

func TestSummaryReportsTimeOfPeakLag(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		model      string
		lagSeconds []float64
		lagRecords []float64
	}{
		{"flow", []float64{0, 0, 100, 0, 0, 0}, []float64{0, 0, 9, 0, 0, 0}},
		{"flow", []float64{0, 9, 20, 50, 80, 100}, []float64{0, 9, 7, 5, 3, 1}},
		// The peak lag fell between two points of the time series, so the summary gives no time for
		// it.
		{"batch", []float64{0, 0, 0, 2, 0, 0}, []float64{0, 0, 0, 1, 0, 0}},
	} {
		set := resultWithMetrics(gaugeMetric("lag.drain", 60), gaugeMetric("lag.time", 100),
			gaugeMetric("lag.time{group=g}", 100))
		set.Plane = c.model
		set.Grid = result.Grid{Step: 20 * time.Second, Count: 6}
		set.About.Duration = time.Hour
		set.Series = []result.SeriesSummary{
			timeSeriesOf("lag.records{group=g}", c.lagRecords...), timeSeriesOf("lag.time{group=g}", c.lagSeconds...),
		}
		messages.Check(t, fmt.Sprint(c.model, " ", c.lagSeconds), groupTable(set).Rows[0].Cells[0])
	}
}

func TestSummaryNotesThatClientsAreAssumedToSurviveZoneLoss(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	set := resultWithMetrics()
	set.About.Faults = []result.Fault{{Words: "rack loss: rack a", Kind: scenario.RackLoss}}
	messages.Check(t, "a zone loss", summaryText(summarizeZoneLossAssumption(set)))
	set.About.Faults = append(set.About.Faults, result.Fault{
		Words: "consumer crash: member 1 of g", Kind: scenario.ConsumerCrash,
	})
	messages.Check(t, "a consumer crashes too", summaryText(summarizeZoneLossAssumption(set)))
	set.About.ZoneClients = "any wording"
	if got := summaryText(summarizeZoneLossAssumption(set)); got != set.About.ZoneClients {
		t.Errorf("a zone loss that takes clients down: %q", got)
	}
}

func TestSummaryReportsLeaderImbalance(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for name, leaders := range map[string][]float64{
		"unbalanced": {3, 6, 0, 0, 0, 6, 9, 6, 6},
		"balanced":   {4, 5, 4, 4, 3, 4, 4, 4, 4},
	} {
		set := resultWithMetrics()
		for b, n := range leaders {
			set.Series = append(set.Series, timeSeriesOf("leaders{broker="+format.Number(float64(b+1))+"}", n))
		}
		messages.Check(t, name, summaryText(summarizeLeaderImbalance(set)))
	}
}
