package guarantee

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
)

// safePipeline can neither lose nor duplicate a record, except that its producer has no outbox.
const safePipeline = `scenario: safe
duration: 1 min
cluster: {brokers: 3, config: {min.insync.replicas: 2}}
topics: [{name: a, partitions: 2, replication_factor: 3}, {name: b, partitions: 2, replication_factor: 3}, {name: c, partitions: 2, replication_factor: 3}]
producers: [{name: p, topic: a, rate: 10/s, record_size: 1 KB}]
consumers:
  - {group: first, topics: [a], members: 1, processing: 1 ms, delivery: exactly_once, forward: b, config: {auto.offset.reset: earliest}}
  - {group: last, topics: [b], members: 1, processing: 1 ms, delivery: exactly_once, forward: c, config: {auto.offset.reset: earliest}}
`

// riskySteps returns the names of the steps that can lose records, and of those that can duplicate them.
func riskySteps(p *result.Path) (lose, duplicate string) {
	for i := range p.Steps {
		if p.Steps[i].CanLose {
			lose += " " + p.Steps[i].Name
		}
		if p.Steps[i].CanDuplicate {
			duplicate += " " + p.Steps[i].Name
		}
	}
	return strings.TrimSpace(lose), strings.TrimSpace(duplicate)
}

func TestEachSettingPutsOnlyItsStepAtRisk(t *testing.T) {
	t.Parallel()
	const plainLast = "consumers.last.delivery=at_least_once"
	for _, c := range []struct {
		set             []string
		lose, duplicate string
	}{
		{nil, "p", ""},
		{[]string{"producers.p.config.acks=1"}, "p a", "p"},
		{[]string{"topics.b.config.min.insync.replicas=1"}, "p b", ""},
		{[]string{"consumers.last.config.auto.offset.reset=latest"}, "p last", ""},
		{
			[]string{"consumers.last.delivery=at_most_once", "consumers.last.config.isolation.level=read_committed"},
			"p last",
			"",
		},
		{[]string{plainLast, "consumers.last.config.isolation.level=read_committed"}, "p", "last"},
		{[]string{plainLast}, "p", "first last"},
		{[]string{"consumers.last.topics=[a, b]"}, "p", "last"},
		{[]string{"duration=6 d"}, "p", ""},
		{[]string{"duration=8 d"}, "p", "first last"}, // Offsets expire after 7 days.
		{[]string{"faults=[{at: 9 s, kind: machine_loss, target: broker 1}]"}, "p", "p"},
		{
			[]string{"faults=[{at: 9 s, kind: group_switch, target: members of last, offsets: latest, duration: 5 s}]"},
			"p failover of last",
			"",
		},
		{
			[]string{
				"faults=[{at: 9 s, kind: group_switch, target: members of last, offsets: translated, duration: 5 s}]",
			},
			"p",
			"failover of last",
		},
	} {
		p := &ForPaths(mustParse(t, safePipeline, c.set...))[0]
		lose, duplicate := riskySteps(p)
		if lose != c.lose || duplicate != c.duplicate || p.CanDuplicate != (duplicate != "") {
			t.Errorf("with %v, %q can lose and %q can duplicate; want %q and %q",
				c.set, lose, duplicate, c.lose, c.duplicate)
		}
	}
}

func TestOutboxAndDeduplicationMakeAPathSafe(t *testing.T) {
	t.Parallel()
	p := ForPaths(mustParse(t, safePipeline, "producers.p.source=outbox", "consumers.first.delivery=at_least_once",
		"consumers.last.deduplicate=true"))[0]
	if p.CanLose || p.CanDuplicate ||
		!slices.ContainsFunc(p.Steps, func(s result.PathStep) bool { return s.CanDuplicate }) {
		t.Errorf("got %+v", p)
	}
}

func TestStepsOfAFailoverWithAMirror(t *testing.T) {
	t.Parallel()
	paths := ForPaths(mustParse(t, `scenario: standby
duration: 10 min
clusters: {east: {brokers: 3, config: {min.insync.replicas: 2}}, west: {brokers: 3, config: {min.insync.replicas: 2}}}
topics: [{name: t, cluster: east, partitions: 2, replication_factor: 3}, {name: t, cluster: west, partitions: 2, replication_factor: 3}]
producers: [{name: p, topic: t, cluster: east, rate: 10/s, record_size: 1 KB, standby: {topic: t, after: 30 s}}]
consumers:
  - {group: mm2, cluster: east, topics: [t], framework: connect, members: 1, processing: 1 ms, forward: {topic: t, cluster: west}}
  - {group: g, cluster: east, topics: [t], members: 1, processing: 1 ms}
faults:
  - {at: 5 min, kind: machine_loss, target: cluster east}
  - {at: 5 min, kind: group_switch, target: members of g, offsets: translated, duration: 1 min}
`))
	var text strings.Builder
	for i, s := range paths[0].Steps {
		fmt.Fprintf(&text, "%d %s in %s%s after %v\n  lose %t: %s\n  duplicate %t: %s\n",
			i, s.Name, s.Cluster, strings.TrimRight(" "+s.Standby, " "), s.After, s.CanLose, s.LossReason,
			s.CanDuplicate, s.DuplicateReason)
	}
	golden.File(t, "testdata/standby-path.txt", text.String())
}

func TestForwardingGroupThatDeduplicatesProtectsTheRestOfThePath(t *testing.T) {
	t.Parallel()
	settings := []string{"producers.p.config.acks=1"}
	if !ForPaths(mustParse(t, safePipeline, settings...))[0].CanDuplicate {
		t.Error("the producer's retries do not reach the end")
	}
	if ForPaths(mustParse(t, safePipeline, append(settings, "consumers.first.deduplicate=true")...))[0].CanDuplicate {
		t.Error("the producer's retries pass a group that deduplicates")
	}
}
