package guarantee

import (
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// parseWithBounds parses a scenario with the given producer config and faults, and returns it with
// its bounds keyed by metric.
func parseWithBounds(t *testing.T, config, faults string) (*scenario.Spec, map[string]Bound) {
	t.Helper()
	spec := mustParse(t, `scenario: bounded
duration: 24 h
cluster: {brokers: 12, controllers: 3, racks: 3}
topics: [{name: events, partitions: 240, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: events, rate: {shape: diurnal, peak: 200k/s, peak_to_trough: 5}, record_size: 500 B, config: {`+config+`}}]
faults: [`+faults+`]
`)
	all := map[string]Bound{}
	for _, b := range Bounds(spec) {
		all[b.Metric] = b
	}
	return spec, all
}

const (
	crashAtNight     = "{at: 1 h, kind: broker_crash, target: random, duration: 10 min}"
	crashAtNoon      = "{at: 12 h, kind: broker_crash, target: random, duration: 10 min}"
	overlappingCrash = "{at: 12 h 5 min, kind: broker_crash, target: random, duration: 10 min}"
	randomCrashes    = "{process: exponential, mtbf: 4000 h, each: broker, kind: broker_crash, duration: 10 min}"
)

// TestAckedLossBoundByFaultPattern checks that the loss bound is 0 exactly if the settings prevent loss.
func TestAckedLossBoundByFaultPattern(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		config, faults string
		isSafe         bool
	}{
		{"acks: 1", "", true},
		{"acks: 1", crashAtNight + ", " + crashAtNoon, false},
		{"acks: 1", crashAtNoon + ", " + overlappingCrash, false},
		{"acks: 1", randomCrashes, false},
		{"acks: all", randomCrashes, false},
		{"acks: all", crashAtNoon + ", " + overlappingCrash, true},
		{"acks: all", "{at: 1 h, kind: rack_loss, target: rack 1}", true},
		{
			"acks: all",
			"{at: 1 h, kind: disk_loss, target: broker 1}, {at: 1 h, kind: disk_loss, target: broker 2}",
			false,
		},
		{"acks: all", "{at: 1 h, kind: broker_crash, target: each}", false},
		{"acks: 0", "{at: 1 h, kind: broker_crash, target: each}", true},
	} {
		spec, all := parseWithBounds(t, c.config, c.faults)
		b := all["records.lost.acked"]
		if b.Known != c.isSafe || b.Value != 0 || PreservesAcked(spec, &spec.Producers[0], 0) != c.isSafe {
			t.Errorf("%s, %s: %+v, want a bound of 0: %t", c.config, c.faults, b, c.isSafe)
		}
	}
}
