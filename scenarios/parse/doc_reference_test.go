package parse

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// The file docs/reference.md must match the reference that is generated from the parser's tables.
func TestReferenceDocIsUpToDate(t *testing.T) {
	text, err := Reference("")
	if err != nil {
		t.Fatal(err)
	}
	want := "# Scenario reference\n\nThis page lists every scenario key, fault kind, metric and Kafka setting.\n" +
		"`kafkasim schema PATH` prints one part of it, such as `kafkasim schema faults.kind`.\nFor examples, " +
		"see [scenarios.md](scenarios.md).\n" +
		"Autoscaler keys can also be written in camelCase, as in KEDA and Kubernetes.\n\n" +
		"<!-- Generated from the parser's tables: GOLDEN=update go test ./scenarios/parse -run Reference -->\n\n" + text
	golden.File(t, "../../docs/reference.md", want)
}

// Reference returns the documentation for a valid path, and suggests the closest key for an invalid
// one.
func TestReferenceLooksUpKeysByPath(t *testing.T) {
	messages := golden.NewMessages(t)
	for path, want := range map[string]string{
		"faults.kind":      "| `broker_pause` | " + scenario.BrokerPause.Traits().Description,
		"faults":           "`member N of GROUP`, `members of GROUP`",
		"producers.rate":   "`producers.rate`",
		"consumers.config": "| `enable.auto.commit` | `true` |",
	} {
		if text, err := Reference(path); err != nil || !strings.Contains(text, want) {
			t.Errorf("%s: %v, and no %q in\n%s", path, err, want, text)
		}
	}
	for _, path := range []string{"topics.partitions", "cluster.brokers.rack"} {
		text, err := Reference(path)
		if err != nil {
			t.Error(err)
		}
		messages.Check(t, path, text)
	}
	for _, path := range []string{"producers.nosuch", "fautls", "topics.partitions.number"} {
		_, err := Reference(path)
		checkError(t, messages, path, err)
	}
	for _, kind := range scenario.AllFaultKinds {
		if kind.Traits().Description == "" {
			t.Errorf("nobody says what %s does", kind)
		}
	}
}

func TestReferenceDescribesOneSetting(t *testing.T) {
	t.Parallel()
	for path, want := range map[string]string{
		"producers.config.acks":                  "| `Producer.RequiredAcks` | `acks` |",
		"producers.config.Producer.RequiredAcks": "### Settings of `client: sarama`\n\n| Setting of a producer |",
		"producers.config.ssl_cafile":            "do not affect the results:\n\n| Settings | Reason |",
		"consumers.config.max.poll.records":      "|---|\n| `max.poll.records` | `500` |",
		"topics.config.min.insync.replicas":      "| `min.insync.replicas` |",
		"cluster.config.log.retention.hours":     "the defaults for all topics",
	} {
		if text, err := Reference(path); err != nil || !strings.Contains(text, want) ||
			strings.Contains(text, "| `linger.ms` |") {
			t.Errorf("%s: got %v, want %q and no other setting in\n%s", path, err, want, text)
		}
	}
	if _, err := Reference("producers.config.lingr.ms"); err == nil ||
		!strings.Contains(err.Error(), "did you mean linger.ms?") {
		t.Errorf("a misspelled setting gives %v", err)
	}
}
