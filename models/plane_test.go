package models

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// day is far beyond the batch plane.
const day = `
scenario: day
duration: 24 h
cluster: {brokers: 12}
topics:
  - {name: t, partitions: 240, replication_factor: 3}
producers:
  - {name: p, topic: t, instances: 50, rate: 200k/s, record_size: 500 B, client: java, config: {acks: 1}}
`

func TestADayAtFullRateIsForTheFlowPlane(t *testing.T) {
	spec, problems := scenarios.Parse("day.yaml", []byte(day), nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if plane, err := ChoosePlane(spec, "auto"); plane != "flow" || err != nil {
		t.Errorf("a day at 200,000 records/s gets %q, %v", plane, err)
	}
	if plane, err := ChoosePlane(spec, "batch"); plane != "batch" || err != nil {
		t.Errorf("who insists on the batch plane gets %q, %v", plane, err)
	}
	if _, err := ChoosePlane(spec, "fluid"); err == nil || !strings.Contains(err.Error(), "auto, batch, flow and years") {
		t.Errorf("a plane that is none: %v", err)
	}
}

func TestTheDefaultScenarioIsForTheBatchPlane(t *testing.T) {
	e, found := scenarios.ByName(scenarios.Default)
	if !found {
		t.Fatal("no default scenario")
	}
	spec, problems := scenarios.Parse(e.Name, e.Source, nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if plane, err := ChoosePlane(spec, "auto"); plane != "batch" || err != nil {
		t.Errorf("got %q, %v", plane, err)
	}
}

// What no model runs as a whole says which two parts do not go together, or that it takes long.
func TestWhatNoPlaneRuns(t *testing.T) {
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
		if _, err := ChoosePlane(spec, "auto"); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s=%s: %v, want %q", c.path, c.value, err, c.want)
		}
	}
}

// What no day has is named, too, where the language says so and not a fault.
func TestLongWithWhatNoDayHas(t *testing.T) {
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
	if _, err := ChoosePlane(spec, "auto"); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%v, want %q", err, want)
	}
}
