package render

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/reports/plot"
)

func TestSummaryDistinguishesSlowWritesFromStalls(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for name, latency := range map[string]float64{"stalled": 4, "slow": 100} {
		set := resultWithMetrics(gaugeMetric("produce.latency", latency), gaugeMetric("produce.stall", 3))
		messages.Check(t, name, delayFindings(set)[0].summaryLine().Text)
	}
}

func TestOverloadIsReportedAsLossAndNotAsOutage(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	set := resultWithMetrics(gaugeMetric("produce.latency", 120), gaugeMetric("produce.stall", 36000),
		gaugeMetric("lag.time", 180),
		gaugeMetric("records.generated", 1000), gaugeMetric("records.lost.expired", 7),
		gaugeMetric("records.phantom", 5))
	set.Objectives = []result.ObjectiveResult{
		{Expression: "max(lag.time) < 60 s", Metric: "lag.time", Verdict: result.Fail},
	}
	messages.Check(t, "writes", delayFindings(set)[0].summaryLine().Text)
	messages.Check(t, "headline", resultReport(set).Verdict.Headline)
}

// The time series has the peak between 300 s and 600 s, and the end of the backlog between 600 s and 900 s.
func TestTimesOfPeakAndCatchUpAreMeasured(t *testing.T) {
	t.Parallel()
	const label = "{group=g}"
	for drainSeconds, want := range map[float64]time.Duration{
		400: 710 * time.Second, 100: 900 * time.Second, 700: 900 * time.Second,
	} {
		run := resulttest.NewRunBuilder().WithSeries("lag.time"+label, 0, 290, 300, 80, 0, 0)
		header := resulttest.NewExampleHeader()
		header.Plane = "flow"
		header.Grid = result.Grid{Step: 5 * time.Minute, Count: 6}
		header.About = result.About{}
		set := resulttest.NewResultSet(t, header, run.WithValue("lag.drain"+label, drainSeconds))
		set.Waits = []wait.Wait{{Metric: "lag.time" + label, Statistic: wait.Max, Run: 1, Seconds: 300, At: 310}}
		if at, known := timeOfPeakLag(set, label); !known || at != 310*time.Second {
			t.Errorf("the peak is at %v, want 310 s", at)
		}
		if at, found := plot.CatchUpTime(set, label); !found || at != want {
			t.Errorf("with a drain time of %g s, the group catches up at %v, want %v", drainSeconds, at, want)
		}
	}
}
