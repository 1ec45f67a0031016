package parse

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

const standbyGroupScenario = `scenario: standby
duration: 1 h
clusters: {east: {brokers: 3}, west: {brokers: 3}, north: {brokers: 3}}
topics:
  - {name: t, cluster: east, partitions: 6, replication_factor: 3}
  - {name: t, cluster: west, partitions: 6, replication_factor: 3}
  - {name: u, cluster: east, partitions: 6, replication_factor: 3}
producers: [{name: relay, topic: t, cluster: east, rate: 800/s, record_size: 1 KB}]
consumers:
  - {group: ledger, cluster: east, topics: [t], members: 3, processing: 1 ms}
  - {group: mm2, cluster: east, topics: [t], members: 3, processing: 1 ms, forward: {topic: t, cluster: west}}
faults:
  - {at: 30 min, kind: group_switch, target: members of ledger, duration: 5 min}
  - {at: 30 min, kind: machine_loss, target: cluster east, duration: 10 min}
`

func TestWarnsAboutGroupSwitchesThatCannotWork(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const noMirror = "consumers.mm2.forward={topic: u, cluster: east}"
	for _, c := range []struct {
		want     diag.Kind
		settings []string
	}{
		{"switch_stays_in_cluster", []string{noMirror}},
		{
			"switch_without_standby",
			[]string{noMirror, "faults.1={at: 30 min, kind: machine_loss, target: cluster east}"},
		},
		{"switch_without_checkpoints", []string{noMirror, "faults.0.to=cluster west"}},
		{"switch_without_output", []string{"consumers.ledger.forward={topic: u, cluster: east}"}},
		{"switch_without_state", []string{
			"topics.2.config={cleanup.policy: compact}",
			"consumers.ledger.state={changelog: u, checkpoint: 1 min}",
			"clusters.east.logs=empty",
			"producers=[{name: relay, topics: [t, u], cluster: east, rate: 800/s, record_size: 1 KB, " +
				"keys: {count: 1000}}]",
		}},
	} {
		checkSingleWarning(t, messages, string(c.want), mustParse(t, standbyGroupScenario, c.settings...).Warnings,
			c.want)
	}
	second := mustParse(t, standbyGroupScenario, "faults.1={at: 40 min, kind: group_switch, target: members of ledger}")
	checkSingleWarning(t, messages, "second switch", second.Warnings, "switch_stays_in_cluster")
	tie := mustParse(t, withSecondForwarder("", ""), "topics.1.name=copy", "consumers.mm2.forward.topic=copy")
	checkSingleWarning(t, messages, "two mirrors", tie.Warnings, "switch_with_several_mirrors")
	if all := mustParse(t, standbyGroupScenario, "faults.0.to=cluster west").Warnings; len(all) > 0 {
		t.Errorf("a working failover has the warnings %v", all)
	}
}

func TestRejectsInvalidStandbyOfGroupSwitch(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, settings := range [][]string{
		{"faults.0.to=cluster east"},
		{"faults.0.to=cluster north"},
		{"faults.0.to=cluster south"},
		{"faults.0.to=[1, 2]"},
		{"faults.0.target=members of mm2", "faults.0.to=cluster west"},
	} {
		_, problems := parseWithFiles(standbyGroupScenario, nil, mustParseOverrides(t, settings...)...)
		if len(problems) != 1 {
			t.Errorf("%v causes the problems %v, want one", settings, problems)
		}
		checkProblems(t, messages, settings[0], problems)
	}
}

// withSecondForwarder adds a group that forwards t to west:invoices, before mm2. Each of the two gets further keys.
func withSecondForwarder(keys, keysOfMirror string) string {
	return strings.NewReplacer(
		"producers:", "  - {name: invoices, cluster: west, partitions: 6, replication_factor: 3}\nproducers:",
		"  - {group: mm2,",
		"  - {group: enrich, cluster: east, topics: [t], members: 3, processing: 1 ms, forward: invoices"+keys+"}\n"+
			"  - {group: mm2,"+keysOfMirror,
	).Replace(standbyGroupScenario)
}

func TestGroupFailsOverToTheMirrorAmongSeveralForwarders(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ keys, keysOfMirror, copyName string }{
		{"", "", "t"},
		{"", "", "east.t"},
		{"", " framework: connect,", "copy"},
		{", framework: connect", " framework: connect,", "t"},
	} {
		s := mustParse(t, withSecondForwarder(c.keys, c.keysOfMirror), "topics.1.name="+c.copyName,
			"consumers.mm2.forward.topic="+c.copyName)
		x, _ := s.FailoverOf(0)
		if s.Topics[x.Topics[0]].Name != c.copyName || hasWarningOfKind(s, "switch_with_several_mirrors") {
			t.Errorf("%+v: ledger resumes in %s, with the warnings %v", c, s.Topics[x.Topics[0]].Name, s.Warnings)
		}
	}
}

func TestWorkerSessionOfMirrorMakerFollowsItsSettings(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		config  string
		session time.Duration
	}{
		{"{}", 10 * time.Second},
		{"{heartbeat.interval.ms: 15000}", 45 * time.Second},
		{"{session.timeout.ms: 20000}", 20 * time.Second},
	} {
		s := mustParse(t, standbyGroupScenario, "runs=1", "consumers.mm2.framework=connect", "consumers.mm2.members=1",
			"consumers.mm2.config="+c.config)
		if got := s.Groups[1].SessionTimeout(); got != c.session {
			t.Errorf("with %s, the session is %v, want %v", c.config, got, c.session)
		}
	}
}
