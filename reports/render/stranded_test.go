package render

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestSummaryNamesStrandedGroups(t *testing.T) {
	t.Parallel()
	run := resulttest.NewRunBuilder().WithValue("rto.producers", 20).WithValue("rto.consumers", 100).
		WithValue("rto.consumers{group=ledger}", 53).WithValue("lag.drain{group=audit}", 5).
		WithDistribution("lag.time", int64(8*time.Second)).WithDistribution("lag.time{group=audit}",
		int64(8*time.Second))
	set := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), run)
	for i := range set.Metrics {
		if set.Metrics[i].Name == "rto.consumers" {
			set.Metrics[i].Unfinished = result.UnfinishedRuns{Runs: 1, MinElapsedSeconds: 100}
		}
	}
	set.About.StrandedGroups = []scenario.StrandedGroup{{Name: "audit", Cluster: "east", At: 10 * time.Second}}
	set.About.UnrecoverableGroups = []string{"audit"}
	golden.File(t, "testdata/stranded.txt", labelledLines(findingLines(set)))
}
