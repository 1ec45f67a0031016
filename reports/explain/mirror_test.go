package explain_test

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// If a consumer group that forwards records to another topic lags, the diagnosis names what kept it
// from writing to that topic.
func TestMirroringConsumerLagDiagnosisNamesRootCause(t *testing.T) {
	t.Parallel()
	const text = `scenario: mirror
duration: 40 s
runs: 1
cluster: {brokers: 3}
topics:
  - {name: source, partitions: 1, replication_factor: 2, assignment: [[2, 3]], config: {max.message.bytes: 8388608}}
  - {name: copy, partitions: 1, replication_factor: 1, assignment: [[1]]}
producers: [{name: app, topic: source, rate: 100/s, record_size: 10 KiB, config: {max.request.size: 8388608}}, {name: g, config: {buffer.memory: 1000000}}]
consumers: [{group: g, topics: [source], members: 1, processing: {time: 0.1 ms}, forward: copy}]
`
	for _, c := range []struct{ path, value, want string }{
		{"faults", "[{at: 5 s, kind: broker_crash, target: broker 1, duration: 15 s}]", "copy-0 accepted no writes for"},
		{"producers.app.record_size", "2 MiB", "g stopped at its first record, because 2 MiB is too large to write to topic copy"},
		{"producers.app.record_size", "{mean: 100 KiB, p99: 900 KiB}", "g stopped at a record that is too large for topic copy"},
	} {
		spec, problems := scenarios.Parse("mirror.yaml", []byte(text), []scenario.Override{{Path: c.path, Value: c.value}, {Path: "producers.app.rate", Value: "20/s"}})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		events, _, err := models.RecordEventLog(t.Context(), spec, models.Options{Plane: "batch"}, 0)
		if err != nil {
			t.Fatal(err)
		}
		if cause := explain.Cause(events, explain.MetricLag); cause == nil || !strings.Contains(cause.Why, c.want) {
			t.Errorf("%s: %s is told to lag by %+v, want %q", c.path, c.value, cause, c.want)
		}
	}
}
