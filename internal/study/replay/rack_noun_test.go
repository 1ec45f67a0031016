package replay_test

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/study/replay"
	"github.com/kafkasim/kafkasim/reports/render"
)

// describeZoneOutage returns the report, the explanation and the replay's events of a scenario that has zones.
func describeZoneOutage(t *testing.T, topic string) string {
	t.Helper()
	r := findRootCause(t, strings.ReplaceAll(`scenario: outage
duration: 40 s
runs: 1
cluster: {brokers: 3, zones: [a, b, c], controllers: 3}
topics: [{name: TOPIC, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: TOPIC, rate: 10/s, record_size: 100 B, keys: {count: 100}}]
faults:
  - {at: 6 s, kind: zone_loss, target: zone b, duration: 25 s}
  - {at: 7 s, kind: partition, between: [[zone a], [zone c]], duration: 1 s}
objectives: [max(produce.stall) < 20 s]
`, "TOPIC", topic), "batch")
	entries, err := r.Timelines(t.Context(), replay.ExplainRequest{MetricNames: replay.SelectWorstMetrics})
	if err != nil {
		t.Fatal(err)
	}
	text := bytes.NewBuffer(render.ExplanationText(200, entries...))
	if err := render.WriteMarkdown(text, r.Set); err != nil {
		t.Fatal(err)
	}
	for _, event := range recordPlayback(t, r.Spec, "batch").Replay.Main.Events {
		text.WriteString(event.Text + "\n")
	}
	if name := r.Set.Cause.Without.Faults[0].Name; name != "the zone loss" {
		t.Errorf("the cause calls the fault %q", name)
	}
	return text.String()
}

func TestScenarioWithZonesIsDescribedWithoutRacks(t *testing.T) {
	t.Parallel()
	text := describeZoneOutage(t, "orders")
	if lines := regexp.MustCompile(`(?im)^(.*[ (])?racks?[ .,)].*`).FindAllString(text, -1); lines != nil {
		t.Errorf("these lines mention racks:\n%s", strings.Join(lines, "\n"))
	}
}

func TestTopicNamedRackKeepsItsName(t *testing.T) {
	t.Parallel()
	text := describeZoneOutage(t, "rack")
	for _, want := range []string{"zone b was lost", "writes from p to rack"} {
		if !strings.Contains(text, want) {
			t.Errorf("the text lacks %q:\n%s", want, text)
		}
	}
	if strings.Count(text, "zone") != strings.Count(describeZoneOutage(t, "orders"), "zone") {
		t.Errorf("the topic is called zone:\n%s", text)
	}
}
