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
	want := "# Scenario reference\n\nThis page lists every scenario key, fault kind, metric and Kafka setting.\n" +
		"`kafkasim schema PATH` prints one part of it, such as `kafkasim schema faults.kind`.\nFor examples, see [scenarios.md](scenarios.md).\n" +
		"Autoscaler keys can also be written in camelCase, as in KEDA and Kubernetes.\n\n" +
		"<!-- Generated from the parser's tables: GOLDEN=update go test ./scenarios/parse -run Reference -->\n\n" + text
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
		"faults":                   "`member N of GROUP`, `members of GROUP`",
		"producers.rate":           "`producers.rate`",
		"topics.partitions":        "Value: a whole number",
		"consumers.config":         "| `enable.auto.commit` | `true` |",
		"cluster.brokers.rack":     "Value: text",
		"producers.nosuch":         "unknown key producers.nosuch",
		"fautls":                   "did you mean faults?",
		"topics.partitions.number": "topics.partitions has no nested keys",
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
