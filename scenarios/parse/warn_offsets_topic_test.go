package parse

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestWarningOfTheOffsetsTopic: fewer brokers than __consumer_offsets has replicas are no matter
// without a group, and what the warning says to set ends it.
func TestWarningOfTheOffsetsTopic(t *testing.T) {
	t.Parallel()
	const group = "producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB}]\nconsumers:\n  - {group: g, topics: [t], members: 1, processing: {time: 1 ms}}\n"
	for cluster, most := range map[string]string{"{brokers: 1}": "1", "{brokers: 2}": "2", "{brokers: [{}, {}], config: {offsets.topic.replication.factor: 4}}": "2"} {
		if left := mustParse(t, inCluster(cluster)).Warnings; len(left) > 0 {
			t.Errorf("%s without a group: %s", cluster, left[0].Message)
		}
		source := inCluster(cluster) + group
		warnings := mustParse(t, source).Warnings
		if len(warnings) != 1 || warnings[0].Line != 3 || !strings.Contains(warnings[0].Message, "set offsets.topic.replication.factor: "+most+" in") {
			t.Errorf("%s: warnings %+v", cluster, warnings)
		}
		if left := mustParse(t, source, "cluster.config.offsets.topic.replication.factor="+most).Warnings; len(left) > 0 {
			t.Errorf("%s, cured: %s", cluster, left[0].Message)
		}
	}
	if left := mustParse(t, inCluster("{brokers: 3}")+group).Warnings; len(left) > 0 {
		t.Errorf("three brokers: %s", left[0].Message)
	}
}

// TestWarningOfForgottenOffsets: a group that is away for longer than its positions are kept.
func TestWarningOfForgottenOffsets(t *testing.T) {
	t.Parallel()
	source := strings.Replace(inCluster("{brokers: 3}"), "duration: 1 min", "duration: 10 d", 1) + "producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB}]\n" +
		"consumers: [{group: g, topics: [t], members: 2, processing: {time: 1 ms}}]\nfaults: [{at: 1 h, kind: consumer_stop, target: members of g, duration: 8 d}]\n"
	for set, want := range map[string]bool{
		"seed=1": true, "faults.0.duration=6 d": false, "faults.0.target=member 1 of g": false, "consumers.g.members=1": true,
		"cluster.config.offsets.retention.minutes=20160": false, "cluster.config.offsets.retention.minutes=2147483647": false,
	} {
		if got := slices.ContainsFunc(mustParse(t, source, set).Warnings, func(w scenario.Problem) bool { return strings.Contains(w.Message, "offsets.retention.minutes") }); got != want {
			t.Errorf("with %s: warned %v, want %v", set, got, want)
		}
	}
}
