package parse

import (
	"strings"
	"testing"
)

// Having fewer brokers than the replication factor of __consumer_offsets causes a warning only if
// there is a group. The suggested setting removes the warning.
func TestWarnsAboutTooFewBrokersForOffsetsTopic(t *testing.T) {
	t.Parallel()
	const group = "producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB}]\nconsumers:\n  - {group: g, " +
		"topics: [t], members: 1, processing: {time: 1 ms}}\n"
	for cluster, brokers := range map[string]string{
		"{brokers: 1}": "1",
		"{brokers: 2}": "2",
		"{brokers: [{}, {}], config: {offsets.topic.replication.factor: 4}}": "2",
	} {
		if remaining := mustParse(t, scenarioWithCluster(cluster)).Warnings; len(remaining) > 0 {
			t.Errorf("%s without a group: %s", cluster, remaining[0].Message)
		}
		source := scenarioWithCluster(cluster) + group
		warnings := mustParse(t, source).Warnings
		if len(warnings) != 1 || warnings[0].Line != 3 || warnings[0].Kind != "offsets_topic_unavailable" ||
			!strings.Contains(warnings[0].Message, "offsets.topic.replication.factor: "+brokers) {
			t.Errorf("%s: warnings %+v", cluster, warnings)
		}
		remaining := mustParse(t, source, "cluster.config.offsets.topic.replication.factor="+brokers).Warnings
		if len(remaining) > 0 {
			t.Errorf("%s, cured: %s", cluster, remaining[0].Message)
		}
	}
	if remaining := mustParse(t, scenarioWithCluster("{brokers: 3}")+group).Warnings; len(remaining) > 0 {
		t.Errorf("three brokers: %s", remaining[0].Message)
	}
}
