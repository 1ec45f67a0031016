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
	got := MinimizeYAML(testScenario, func(text string) bool {
		return strings.Contains(text, "add_brokers") && strings.Contains(text, "group: b") &&
			strings.Contains(text, "4.0")
	})
	const want = "cluster:\n  kafka: \"4.0\"\nconsumers:\n- group: b\nfaults:\n- kind: add_brokers\n"
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// In this test, the broker_crash fault can be removed only after the consumer groups are gone.
// Shrinking works from the end of the file, so it needs a second pass.
func TestShrinkingRepeatsUntilNothingChanges(t *testing.T) {
	got := MinimizeYAML(testScenario, func(text string) bool {
		return strings.Contains(text, "large") &&
			(strings.Contains(text, "broker_crash") || !strings.Contains(text, "group"))
	})
	if want := "scenario: large\n"; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestADocumentThatCannotShrinkIsUnchanged(t *testing.T) {
	if got := MinimizeYAML(testScenario, func(string) bool { return false }); got != testScenario {
		t.Errorf("got\n%s", got)
	}
}
