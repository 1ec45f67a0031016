package rewrite

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestSetInPlace(t *testing.T) {
	t.Parallel()
	const topics = `topics:
  - {name: a.b, partitions: 3} # first
  - from: topics.yaml
`
	const source = topics + `
# Readers.
consumers: [{group: g-*, count: 2, members: 1, processing: 1 ms}]
`
	for _, c := range []struct {
		path, value string
		old, new    string // the change of the text; empty if the override is skipped
	}{
		{"topics.a.b.partitions", "12", "partitions: 3", "partitions: 12"},
		{"topics.1.from", "'my topics.yaml'", "topics.yaml", `"my topics.yaml"`},
		{"consumers.g-*.members", "4", "members: 1", "members: 4"},
		{"topics.0.config.retention.ms", "5", topics, `topics:
  - {"name": "a.b", "partitions": 3, "config": {"retention.ms": 5}}
  - {"from": "topics.yaml"}
`},
		{"objectives", "[lag.drain < 1 s]", "1 ms}]\n", "1 ms}]\nobjectives:\n  - \"lag.drain < 1 s\"\n"},
		{path: "topics.imported.partitions", value: "1"},
		{path: "topics.*.partitions", value: "1"},
		{path: "consumers.g-2.members", value: "4"},
		{path: "consumers.0.processing.time", value: "2 ms"},
	} {
		got, skipped := SetInPlace(source, []scenario.Override{{Path: c.path, Value: c.value}})
		if want := strings.Replace(source, c.old, c.new, 1); got != want || (len(skipped) > 0) != (c.old == "") {
			t.Errorf("%s=%s skips %v and gives\n%s\nwant\n%s", c.path, c.value, skipped, got, want)
		}
	}
}
