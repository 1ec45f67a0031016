package parse

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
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

// There is a warning if a group is empty for longer than offsets.retention.minutes.
func TestWarnsAboutExpiredOffsets(t *testing.T) {
	t.Parallel()
	source := strings.Replace(scenarioWithCluster("{brokers: 3}"), "duration: 1 min", "duration: 10 d", 1) +
		"producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB}]\n" +
		"consumers: [{group: g, topics: [t], members: 2, processing: {time: 1 ms}}]\nfaults: [{at: 1 h, " +
		"kind: consumer_stop, target: members of g, duration: 8 d}]\n"
	for set, want := range map[string]bool{
		"seed=1":                        true,
		"faults.0.duration=6 d":         false,
		"faults.0.target=member 1 of g": false,
		"consumers.g.members=1":         true,

		"cluster.config.offsets.retention.minutes=20160":      false,
		"cluster.config.offsets.retention.minutes=2147483647": false,
	} {
		got := slices.ContainsFunc(mustParse(t, source, set).Warnings, func(w scenario.Problem) bool {
			return w.Kind == "offsets_expire"
		})
		if got != want {
			t.Errorf("with %s: warned %v, want %v", set, got, want)
		}
	}
}
