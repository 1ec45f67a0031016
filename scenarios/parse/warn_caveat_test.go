package parse

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

func TestEachAmbiguityWarningAppearsOnce(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const source = `scenario: first
duration: 24 h
cluster:
  brokers: 3
  hardware: {profile: m7g.xlarge, disk: 100 GB}
  config: {connections.max.idle.ms: 1000, connections.max.reauth.ms: 1000}
topics: [{name: a, partitions: 12, replication_factor: 3}]
producers: [{name: p, topic: a, rate: 10 MB/s, record_size: 1 KB, config: {connections.max.idle.ms: 1000}}]
consumers: [{group: g, topics: [a], members: 3, processing: {time: 0.1 ms}, config: {file: app.properties}}]
`
	read := func(string) ([]byte, error) { return []byte("spring.kafka.listener.concurrency=4\n"), nil }
	spec, problems := Scenario("first.yaml", []byte(source), Options{ReadFile: read})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	var kinds []diag.Kind
	for _, w := range spec.Caveats() {
		kinds = append(kinds, w.Kind)
	}
	if want := []diag.Kind{diag.DisksTooSmall, "setting_ignored", diag.ImportCaveat}; !slices.Equal(kinds, want) {
		t.Errorf("got the kinds %q, want %q", kinds, want)
	}
	messages.Check(t, "caveats", strings.Join(spec.AmbiguityWarnings(), "\n"))
}
