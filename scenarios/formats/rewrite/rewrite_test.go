package rewrite

import (
	"regexp"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const original = `# A header.
scenario: shop
duration:   30 s   # untouched

cluster: {brokers: 3}

# The topics.
topics:
  - name: orders
    partitions: 3 # one per broker
    replicas: 2

# The producers.
producers: [{name: app, topic: orders, rate: 10/s, record_size: 1 KiB}]
`

func overrides(assignment string) []scenario.Override {
	path, value, _ := strings.Cut(assignment, "=")
	return []scenario.Override{{Path: path, Value: value}}
}

func TestSetChangesOnlyTheValue(t *testing.T) {
	for _, c := range []struct{ set, before, after string }{
		{"topics.orders.partitions=6", "partitions: 3", "partitions: 6"},
		{"topics.*.replication_factor=3", "replicas: 2", "replicas: 3"},
		{"producers.app.config.linger.ms=9", "KiB}", "KiB, config: {linger.ms: 9}}"},
		{"description=a: b # c", "KiB}]\n", "KiB}]\ndescription: 'a: b # c'\n"},
	} {
		for _, text := range []string{original, strings.ReplaceAll(original, "\n", "\r\n")} {
			if got, err := Set(text, overrides(c.set), nil); got != strings.Replace(original, c.before, c.after, 1) {
				t.Errorf("%s: error %v, text:\n%s", c.set, err, got)
			}
		}
	}
}

// Set fails unless its text is equivalent to --set, so success is what these cases check.
func TestSetHandlesCopiesImportsAndJSON(t *testing.T) {
	repeated := strings.NewReplacer("name: orders", "name: t-*\n    count: 2", "name: app, topic: orders",
		"name: p-*, count: 2, topic: t-*").Replace(original)
	read := parse.ReadFiles([]scenario.File{
		{
			Name: "t.yaml",
			Text: "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata: {name: t}\n" +
				"spec: {partitions: 2, replicas: 3}\n",
		},
	})
	for set, text := range map[string]string{
		"topics.t-2.partitions=7": repeated,
		"producers.p-1.rate=7/s":  repeated,
		"topics.t.partitions=7":   `{"scenario": "a", "duration": "9 s", "cluster": {"brokers": 3}, "topics": [{"from": "t.yaml"}]}`,
	} {
		if got, err := Set(text, overrides(set), read); strings.Count(got, "7") != 1 {
			t.Errorf("%s: error %v, text:\n%s", set, err, got)
		}
	}
}

func TestSetWritesTheSuggestionsOfShippedScenarios(t *testing.T) {
	suggestion := regexp.MustCompile(`(?m)^#\s+--set ([^\s"']+)$`)
	count := 0
	for _, e := range scenarios.Embedded() {
		if match := suggestion.FindSubmatch(e.Source); match != nil {
			count++
			got, err := Set(string(e.Source), overrides(string(match[1])), nil)
			if strings.Count(got, "#") != strings.Count(string(e.Source), "#") {
				t.Errorf("%s with %s lost a comment; error: %v", e.Name, match[1], err)
			}
		}
	}
	if count < 20 {
		t.Errorf("found only %d suggestions", count)
	}
}

func TestAddAndRemoveFaults(t *testing.T) {
	text, _ := AddFault(original, Fault{At: "1 s", Kind: "broker_crash", Target: "broker 1"})
	text, _ = AddFault(text, Fault{At: "2 s", Kind: "consumer_stop", Target: "member 1 of a}, b", Duration: "3 s"})
	text, err := Remove(text, "faults.0")
	want := original + "faults:\n  - {at: 2 s, kind: consumer_stop, target: 'member 1 of a}, b', duration: 3 s}\n"
	if text != want {
		t.Errorf("error %v, text:\n%s", err, text)
	}
	if _, err := Remove(text, "faults.1"); err == nil {
		t.Error("removed a fault that does not exist")
	}
	for _, invalid := range []string{"", "- a", "a: ["} {
		if _, err := AddFault(invalid, Fault{}); err == nil {
			t.Errorf("added a fault to %q", invalid)
		}
	}
}
