package render

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
)

func TestOfflineTopicWithoutClientsIsNamed(t *testing.T) {
	t.Parallel()
	set := zoneLossResult(map[string]float64{
		"produce.stall": 12, "produce.stall{topic=payments}": 12,
		"leaderless.time": 230, "leaderless.time{topic=dlq}": 110, "leaderless.time{topic=payments}": 120,
		"leader.failover": 110, "leader.failover{topic=dlq}": 110, "leader.failover{topic=payments}": 12,
		"elections.unclean": 1, "elections.unclean{topic=dlq}": 1,
	})
	set.Guarantees = []result.Guarantee{{Kind: "clean_leaders", Level: 1}}
	const headline = "The cluster survives losing zone a, but partitions of topic dlq are offline for up to 110 s."
	if v := resultReport(set).verdict; v.headline != headline || v.style != styleWarning {
		t.Errorf("the verdict is %+v", v)
	}
	details := summaryText(buildSummary(set, detailLineBuilders(set)))
	for _, want := range []string{
		"partitions of topic dlq had no leader for up to 110 s; in other topics, a failover took up to 12 s",
		"up to 1 unclean election, in topic dlq. If a partition's last in-sync replica crashes, Kafka may re-elect the last known leader",
	} {
		if !strings.Contains(details, want) {
			t.Errorf("%q lacks %q", details, want)
		}
	}
	if set.Guarantees[0].Level = 0; summarizeUncleanElections(set) != nil {
		t.Error("enabled unclean elections are attributed to the last known leader")
	}
}
