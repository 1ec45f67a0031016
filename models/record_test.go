package models_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/models"
)

// TestEventLogSpecIncludesDrawnFaults checks that every fault in an event log can be looked up in
// the log's Spec, including the random faults drawn for that run.
func TestEventLogSpecIncludesDrawnFaults(t *testing.T) {
	spec := mustParse(t, "random.yaml", []byte(`
scenario: random
duration: 60 s
cluster: {brokers: 3, controllers: 1, hardware: container}
topics: [{name: events, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: events, rate: 10/s, record_size: 100 B}]
faults: [{process: exponential, mtbf: 30 s, each: broker, kind: broker_crash, duration: 5 s}]
objectives: [records.generated > 0]
`))
	log, _, err := models.RecordEventLog(t.Context(), spec, models.Options{Plane: "batch"}, 0)
	if err != nil {
		t.Fatal(err)
	}
	if len(log.Faults) < 3 {
		t.Fatalf("%d faults began or ended, want some six of each", len(log.Faults))
	}
	for _, f := range log.Faults {
		if int(f.ScenarioFaultIndex) >= len(log.Spec.Faults) {
			t.Errorf("fault %d has no name: the scenario has %d", f.ScenarioFaultIndex, len(log.Spec.Faults))
		}
	}
}
