package parse

import (
	"os"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// The file docs/reference.md must match the reference that is generated from the parser's tables.
func TestReferenceDocIsUpToDate(t *testing.T) {
	text, err := Reference("")
	if err != nil {
		t.Fatal(err)
	}
	want := "# Every key of a scenario\n\nGenerated from the tables that the parser reads files with (`GOLDEN=update go test ./scenarios/parse -run Reference`).\n" +
		"`kafkasim schema PATH` prints a part of it, as in `kafkasim schema faults.kind`. [scenarios.md](scenarios.md) explains with examples.\n" +
		"An autoscaler's keys may be in camelCase too, as KEDA and Kubernetes have them.\n\n" + text
	const page = "../../docs/reference.md"
	if os.Getenv("GOLDEN") == "update" {
		if err := os.WriteFile(page, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(page); err != nil || string(got) != want {
		t.Errorf("%s is out of date (%v); GOLDEN=update writes it again", page, err)
	}
}

// Reference returns the documentation for a valid path, and suggests the closest key for an invalid
// one.
func TestReferenceLooksUpKeysByPath(t *testing.T) {
	for path, want := range map[string]string{
		"faults.kind":              "| `broker_pause` | the process is paused",
		"producers.rate":           "`producers.rate`",
		"topics.partitions":        "Value: a whole number",
		"consumers.config":         "`max.poll.interval.ms`",
		"cluster.brokers.rack":     "Value: text",
		"producers.nosuch":         "there is no key producers.nosuch",
		"fautls":                   "did you mean faults?",
		"topics.partitions.number": "topics.partitions has no keys below it",
	} {
		text, err := Reference(path)
		if err != nil {
			text = err.Error()
		}
		if !strings.Contains(text, want) {
			t.Errorf("%s: no %q in\n%s", path, want, text)
		}
	}
	for _, kind := range scenario.AllFaultKinds() {
		if kind.Traits().Description == "" {
			t.Errorf("nobody says what %s does", kind)
		}
	}
}
