package render

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
)

func TestOfflineTopicWithoutClientsIsNamed(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	set := zoneLossResult(map[string]float64{
		"produce.stall": 12, "produce.stall{topic=payments}": 12,
		"leaderless.time": 230, "leaderless.time{topic=dlq}": 110, "leaderless.time{topic=payments}": 120,
		"leader.failover": 110, "leader.failover{topic=dlq}": 110, "leader.failover{topic=payments}": 12,
		"elections.unclean": 1, "elections.unclean{topic=dlq}": 1,
	})
	set.Guarantees = []result.Guarantee{{Kind: "clean_leaders", Level: 1}}
	v := resultReport(set).Verdict
	if v.Style != StyleWarning {
		t.Errorf("the verdict is %+v, want a warning", v)
	}
	messages.Check(t, "headline", v.Headline)
	messages.Check(t, "details", labelledLines(findingLines(set)))
	set.Guarantees[0].Level = 0
	if strings.Contains(summaryText(summarizeUncleanElections(set)), "last known leader") {
		t.Error("enabled unclean elections are attributed to the last known leader")
	}
}

func TestPartitionThatNeverGetsALeaderIsOffline(t *testing.T) {
	t.Parallel()
	set := zoneLossResult(map[string]float64{
		"leaderless.time": 612, "leaderless.time{topic=dlq}": 612, "leader.failover{topic=dlq}": 12,
	})
	for i := range set.Metrics {
		if m := &set.Metrics[i]; m.Name == "leader.failover{topic=dlq}" {
			m.Unfinished = result.UnfinishedRuns{Runs: 1, MinElapsedSeconds: 600}
		}
	}
	topics, seconds := offlineTopics(set)
	if len(topics) != 1 || seconds != 600 || offlineBound(set, topics) != "at least " {
		t.Errorf("the topics %v are offline for %s%g s, want dlq for at least 600 s",
			topics, offlineBound(set, topics), seconds)
	}
}
