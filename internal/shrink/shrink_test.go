package shrink

import (
	"strings"
	"testing"
)

const testScenario = `scenario: large
cluster: {brokers: 3, kafka: "4.0"}
consumers: [{group: a, members: 2}, {group: b, members: 3}]
faults:
  - {at: 1 s, kind: broker_crash}
  - {at: 2 s, kind: add_brokers, count: 1}
`

func TestShrinkingKeepsOnlyTheFailureCause(t *testing.T) {
	got := YAML(testScenario, func(text string) bool {
		return strings.Contains(text, "add_brokers") && strings.Contains(text, "group: b") && strings.Contains(text, "4.0")
	})
	const want = "cluster:\n  kafka: \"4.0\"\nconsumers:\n- group: b\nfaults:\n- kind: add_brokers\n"
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// The fault can be removed only after the group, which comes earlier in the file, has been removed.
func TestShrinkingRepeatsUntilNothingChanges(t *testing.T) {
	got := YAML(testScenario, func(text string) bool {
		return strings.Contains(text, "large") && (strings.Contains(text, "broker_crash") || !strings.Contains(text, "group"))
	})
	if want := "scenario: large\n"; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestADocumentThatCannotShrinkIsUnchanged(t *testing.T) {
	if got := YAML(testScenario, func(string) bool { return false }); got != testScenario {
		t.Errorf("got\n%s", got)
	}
}
