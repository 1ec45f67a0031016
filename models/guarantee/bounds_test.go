package guarantee

import (
	"math"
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

// TestAckedLossBoundByFaultPattern checks that the loss bound is 0 if the settings prevent loss, a
// sum for separate single-broker faults, and unknown for overlapping or random faults.
func TestAckedLossBoundByFaultPattern(t *testing.T) {
	t.Parallel()
	_, one := parseWithBounds(t, "acks: 1", crashAtNight)
	_, other := parseWithBounds(t, "acks: 1", crashAtNoon)
	// Replicas may lag by 57 s both when the broker crashes and when it returns. With 12 brokers,
	// the crashed one leads between 1/12 and 1/6 of the partitions.
	if got := other["records.lost.acked"].Value; !(got >= 200e3/12*2*57 && got <= 200e3/6*2*61) {
		t.Errorf("a crash at noon can take %g records", got)
	}
	for _, c := range []struct {
		config, faults string
		known          bool
		lost           float64
	}{
		{"acks: 1", "", true, 0},
		{
			"acks: 1",
			crashAtNight + ", " + crashAtNoon,
			true,
			one["records.lost.acked"].Value + other["records.lost.acked"].Value,
		},
		{"acks: 1", crashAtNoon + ", " + overlappingCrash, false, 0},
		{"acks: 1", randomCrashes, false, 0},
		{"acks: all", randomCrashes, false, 0},
		{"acks: all", crashAtNoon + ", " + overlappingCrash, true, 0},
		{"acks: all", "{at: 1 h, kind: rack_loss, target: rack 1}", true, 0},
		{
			"acks: all",
			"{at: 1 h, kind: disk_loss, target: broker 1}, {at: 1 h, kind: disk_loss, target: broker 2}",
			false,
			0,
		},
		{"acks: all", "{at: 1 h, kind: broker_crash, target: each}", false, 0},
		{"acks: 0", "{at: 1 h, kind: broker_crash, target: each}", true, 0},
	} {
		spec, all := parseWithBounds(t, c.config, c.faults)
		b := all["records.lost.acked"]
		if b.Known != c.known || !(math.Abs(b.Value-c.lost) <= 1e-6) || b.Known == (b.None == needsRunReason) {
			t.Errorf("%s, %s: %+v, want %v and %g", c.config, c.faults, b, c.known, c.lost)
		}
		if spares := PreservesAcked(spec, &spec.Producers[0], 0); spares != (c.known && c.lost == 0) {
			t.Errorf("%s, %s: spared %v", c.config, c.faults, spares)
		}
	}
}
