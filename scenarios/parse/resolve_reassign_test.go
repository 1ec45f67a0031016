package parse

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// moving has 3 MB/s in six partitions on brokers 1 to 3 of six.
const moving = `scenario: x
duration: 10 min
cluster: {brokers: 6}
topics: [{name: t, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 2, 3], [2, 3, 1], [3, 1, 2]]}]
producers: [{name: p, topic: t, rate: 3 MB/s, record_size: 1 KB}]
`

func TestMovesThatCannotBe(t *testing.T) {
	t.Parallel()
	for faults, want := range map[string]string{
		"kind: reassign":                                         "to is missing in a reassign",
		"kind: reassign, to: [4, 5]":                             "t has 3 replicas of each partition, and a reassign leaves them 2 brokers",
		"kind: reassign, to: []":                                 "leaves them 0 brokers",
		"kind: reassign, to: [4, 5, 7]":                          "the cluster has no broker 7 at 1 min",
		"kind: reassign, to: [4, 5, 5]":                          "broker 5 is given twice",
		"kind: reassign, to: broker 4":                           "is no list of brokers",
		"kind: reassign, to: [4, 5, 6], topics: [u]":             "u does not exist",
		"kind: reassign, to: [4, 5, 6], duration: 1 s":           "lasts until its replicas are copied",
		"kind: add_brokers":                                      "count is missing in an add_brokers",
		"kind: add_brokers, count: 1, target: broker 1":          "an add_brokers has none",
		"kind: remove_broker, target: random":                    "it hits one of broker N",
		"kind: broker_crash, target: broker 1, throttle: 1 MB/s": "throttle does not belong to a broker_crash",
		"kind: remove_broker, target: broker 4}, {at: 2 min, kind: reassign, to: [4, 5, 6]": "the cluster has no broker 4 at 2 min",
		"kind: replace_broker, target: broker 7}, {at: 2 min, kind: add_brokers, count: 1":  "broker 7 is not in the cluster at 1 min",
	} {
		if got := refused(t, moving+"faults: [{at: 1 min, "+faults+"}]\n"); !strings.Contains(got, want) {
			t.Errorf("%s: %s", faults, got)
		}
	}
}

// TestThrottleBelowTheTraffic: a leader has 1 MB/s, which it sends to two followers and three new replicas. A broker that
// is replaced gets all 3 MB/s, and is sent 1.5 MB/s by each of two leaders beside their one follower.
func TestThrottleBelowTheTraffic(t *testing.T) {
	t.Parallel()
	for fault, want := range map[string]string{
		"reassign, to: [4, 5, 6], throttle: 4 MB/s":            "a leader sends 5 MB/s",
		"reassign, to: [4, 5, 6], throttle: 6 MB/s":            "",
		"reassign, to: [4, 5, 6]":                              "",
		"replace_broker, target: broker 1, throttle: 2 MB/s":   "never ends",
		"replace_broker, target: broker 1, throttle: 4.5 MB/s": "",
	} {
		got := strings.Join(mustParse(t, moving+"faults: [{at: 1 min, kind: "+fault+"}]\n").Doubts(), "")
		if !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("%s: %q, want %q", fault, got, want)
		}
	}
}

// TestDisksThatWillBeFull: 3 MB/s fill 108 GB in 10 h, long after the scenario's end, unless retention comes first.
func TestDisksThatWillBeFull(t *testing.T) {
	t.Parallel()
	for hours, full := range map[string]bool{"24": true, "8": false} {
		spec := mustParse(t, moving, "cluster.hardware={disk: 108 GB}", "cluster.config.log.retention.hours="+hours)
		if says := slices.ContainsFunc(spec.Warnings, func(p scenario.Problem) bool { return strings.Contains(p.Message, "is full after about 10 hours") }); says != full {
			t.Errorf("%s h: %v", hours, spec.Warnings)
		}
	}
}
