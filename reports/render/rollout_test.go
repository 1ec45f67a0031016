package render

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
)

// rolloutResult returns four runs, of which only the first reaches the step.
func rolloutResult(t *testing.T) *result.Set {
	t.Helper()
	run := func(share, wrong float64) *resulttest.RunBuilder {
		return resulttest.NewRunBuilder().WithValue("rollout.alarms", 1).WithValue("requests.wrong",
			wrong).WithValue("rollout.share{step=1}", share).
			WithValue("requests.wrong{step=1}", wrong).WithValue("rollout.users_affected{step=1}",
			wrong/2).WithSeries("requests.wrong", 0, wrong, 0)
	}
	h := resulttest.NewExampleHeader()
	h.Grid = result.Grid{Step: time.Second, Count: 3}
	h.About.Duration = 2 * time.Second
	return resulttest.NewResultSet(t, h, run(0.5, 800), run(math.NaN(), 0), run(math.NaN(), 0), run(math.NaN(), 0))
}

func TestStepImpactIgnoresRunsThatNeverReachedIt(t *testing.T) {
	t.Parallel()
	golden.NewMessages(t).Check(t, "step 1", summarizeRolloutSteps(rolloutResult(t))[0].Text)
}

func TestLeadChartShowsWrongResults(t *testing.T) {
	t.Parallel()
	set := rolloutResult(t)
	chart := leadChart(set, rolloutFindings(set))
	if chart == nil {
		t.Fatal("there is no lead chart")
	}
	golden.NewMessages(t).Check(t, "title", chart.Title)
}
