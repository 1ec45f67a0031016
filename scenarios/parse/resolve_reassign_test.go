package parse

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// reassignScenario produces 3 MB/s to six partitions, which are on the first three of six brokers.
const reassignScenario = `scenario: x
duration: 10 min
cluster: {brokers: 6, logs: empty}
topics: [{name: t, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 2, 3], [2, 3, 1], [3, 1, 2]]}]
producers: [{name: p, topic: t, rate: 3 MB/s, record_size: 1 KB}]
`

func TestRejectsInvalidReassignments(t *testing.T) {
	t.Parallel()
	for faults, want := range map[string]string{
		"kind: reassign":                                         "to is missing in a reassign",
		"kind: reassign, to: [4, 5]":                             "t has 3 replicas per partition, but a reassign leaves only 2 brokers",
		"kind: reassign, to: []":                                 "leaves only 0 brokers",
		"kind: reassign, to: [4, 5, 7]":                          "the cluster has no broker 7 at 1 min",
		"kind: reassign, to: [4, 5, 5]":                          "broker 5 appears twice",
		"kind: reassign, to: broker 4":                           "is not a list of brokers",
		"kind: reassign, to: [4, 5, 6], topics: [u]":             "u does not exist",
		"kind: reassign, to: [4, 5, 6], duration: 1 s":           "lasts until its replicas are copied",
		"kind: add_brokers":                                      "count is missing in an add_brokers",
		"kind: add_brokers, count: 1, target: broker 1":          "target does not apply to an add_brokers",
		"kind: remove_broker, target: random":                    "use one of broker N",
		"kind: broker_crash, target: broker 1, throttle: 1 MB/s": "throttle does not apply to a broker_crash",
		"kind: remove_broker, target: broker 4}, {at: 2 min, kind: reassign, to: [4, 5, 6]": "the cluster has no broker 4 at 2 min",
		"kind: replace_broker, target: broker 7}, {at: 2 min, kind: add_brokers, count: 1":  "broker 7 is not in the cluster at 1 min",
	} {
		if got := mustReject(t, reassignScenario+"faults: [{at: 1 min, "+faults+"}]\n"); !strings.Contains(got, want) {
			t.Errorf("%s: %s", faults, got)
		}
	}
}

// In the reassignment, each leader receives 1 MB/s and sends it to two followers and three new
// replicas, which is 5 MB/s. A replaced broker receives all 3 MB/s, as 1.5 MB/s from each of two
// leaders. Each of those leaders also sends 1.5 MB/s to one other follower.
func TestWarnsAboutThrottleBelowTraffic(t *testing.T) {
	t.Parallel()
	for fault, want := range map[string]string{
		"reassign, to: [4, 5, 6], throttle: 4 MB/s":            "a leader sends 5 MB/s",
		"reassign, to: [4, 5, 6], throttle: 6 MB/s":            "",
		"reassign, to: [4, 5, 6]":                              "",
		"replace_broker, target: broker 1, throttle: 2 MB/s":   "never finishes",
		"replace_broker, target: broker 1, throttle: 4.5 MB/s": "",
	} {
		got := strings.Join(mustParse(t, reassignScenario+"faults: [{at: 1 min, kind: "+fault+"}]\n").AmbiguityWarnings(), "")
		if !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("%s: %q, want %q", fault, got, want)
		}
	}
}

// At 3 MB/s, a 108 GB disk fills in 10 hours, long after the scenario ends, unless retention is
// shorter than that.
func TestWarnsAboutDisksThatWillFill(t *testing.T) {
	t.Parallel()
	for hours, full := range map[string]bool{"24": true, "8": false} {
		spec := mustParse(t, reassignScenario, "cluster.hardware={disk: 108 GB}", "cluster.config.log.retention.hours="+hours)
		if warned := slices.ContainsFunc(spec.Warnings, func(p scenario.Problem) bool {
			return p.Kind == diag.DisksTooSmall && strings.Contains(p.Message, "10 hours")
		}); warned != full {
			t.Errorf("%s h: %v", hours, spec.Warnings)
		}
	}
}

// A week of 10 MB/s is 6 TB on each broker, and an i3en.2xlarge has 5 TB.
func TestWarnsIfFullLogsExceedTheLocalDisk(t *testing.T) {
	t.Parallel()
	const text = `scenario: s
duration: 1 h
cluster: {brokers: 3, logs: full}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 10 MB/s, record_size: 10 KB}]
`
	for hardware, want := range map[string]bool{
		"i3en.2xlarge": true, "{profile: i3en.2xlarge, cores: 4}": true,
		"i3en.3xlarge": false, "m7g.xlarge": false, "{profile: i3en.2xlarge, disk: 8 TB}": false,
	} {
		got := strings.Join(mustParse(t, text, "cluster.hardware="+hardware).AmbiguityWarnings(), "")
		if strings.Contains(got, "instance type has only 5.0 TB") != want {
			t.Errorf("%s: %q", hardware, got)
		}
	}
}
