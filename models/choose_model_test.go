package models

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// highRateDayScenario is a 24-hour scenario at 200,000 records/s, far too large for the batch
// model.
const highRateDayScenario = `
scenario: day
duration: 24 h
cluster: {brokers: 12}
topics:
  - {name: t, partitions: 240, replication_factor: 3}
producers:
  - {name: p, topic: t, instances: 50, rate: 200k/s, record_size: 500 B, client: java, config: {acks: 1}}
`

func TestHighRateDayUsesFlowModel(t *testing.T) {
	spec, problems := scenarios.Parse("day.yaml", []byte(highRateDayScenario), nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if model, err := ChooseModel(spec, "auto"); model != "flow" || err != nil {
		t.Errorf("a day at 200,000 records/s gets %q, %v", model, err)
	}
	if model, err := ChooseModel(spec, "batch"); model != "batch" || err != nil {
		t.Errorf("who insists on the batch plane gets %q, %v", model, err)
	}
	if _, err := ChooseModel(spec, "fluid"); err == nil || !strings.Contains(err.Error(), "auto, batch, flow and years") {
		t.Errorf("a plane that is none: %v", err)
	}
}

func TestIntroductoryScenarioUsesBatchModel(t *testing.T) {
	e, found := scenarios.ByName("leader-crash-acks-1")
	if !found {
		t.Fatal("the scenario is missing")
	}
	spec, problems := scenarios.Parse(e.Name, e.Source, nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if model, err := ChooseModel(spec, "auto"); model != "batch" || err != nil {
		t.Errorf("got %q, %v", model, err)
	}
}

// TestChooseModelExplainsWhyNoModelFits checks that the error names the two incompatible features,
// or reports that the batch model would take too long.
func TestChooseModelExplainsWhyNoModelFits(t *testing.T) {
	t.Parallel()
	const text = `scenario: apart
duration: 30 s
cluster: {brokers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}, {name: u, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 100/s, record_size: 1 KiB}]
consumers: [{group: g, topics: [t], members: 2, processing: {time: 0.2 ms}}]
faults: [{at: 8 s, kind: add_partitions, topic: t, partitions: 6}]
`
	for _, c := range []struct{ path, value, want string }{
		{"seed", "2", ""},
		{"consumers.g.state", "{size: 1 GB}", "a group with state can be simulated as a day only, and the fault add_partitions (line 7) only batch by batch"},
		{"producers.p.rate", "1M/s", "apart.yaml:7:1: the fault add_partitions can only be simulated batch by batch, which takes long for about"},
	} {
		spec, problems := scenarios.Parse("apart.yaml", []byte(text), []scenario.Override{{Path: c.path, Value: c.value}})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		if _, err := ChooseModel(spec, "auto"); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s=%s: %v, want %q", c.path, c.value, err, c.want)
		}
	}
}

// TestChooseModelNamesBatchOnlySetting uses a scenario that is too long for the batch model, with a
// consumer setting that the flow model does not support. The error must name that setting.
func TestChooseModelNamesBatchOnlySetting(t *testing.T) {
	t.Parallel()
	const text = `scenario: long
duration: 1000 h
cluster: {brokers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 100/s, record_size: 1 KiB}]
consumers: [{group: g, topics: [t], members: 2, processing: {time: 0.2 ms, failures: {share: 1 %, lasts: 1 s}}}]
`
	spec, problems := scenarios.Parse("long.yaml", []byte(text), nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	const want = "long.yaml:6:1: records whose processing fails can only be simulated batch by batch"
	if _, err := ChooseModel(spec, "auto"); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%v, want %q", err, want)
	}
}
