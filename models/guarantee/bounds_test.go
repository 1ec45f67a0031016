package guarantee

import (
	"math"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// bounded is a scenario with some faults, and its bounds by their metrics.
func bounded(t *testing.T, config, faults string) (*scenario.Spec, map[string]Bound) {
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
	night  = "{at: 1 h, kind: broker_crash, target: random, duration: 10 min}"
	noon   = "{at: 12 h, kind: broker_crash, target: random, duration: 10 min}"
	shared = "{at: 12 h 5 min, kind: broker_crash, target: random, duration: 10 min}"
	chance = "{process: exponential, mtbf: 4000 h, each: broker, kind: broker_crash, duration: 10 min}"
)

// TestWhatIsSaidOfFaults: what settings keep is 0, what one broker at a time can take is a sum, and of faults
// that meet, or come at random, nothing is said.
func TestWhatIsSaidOfFaults(t *testing.T) {
	t.Parallel()
	_, one := bounded(t, "acks: 1", night)
	_, other := bounded(t, "acks: 1", noon)
	// Replicas may be 57 s behind when a broker dies and when it is back; it leads less than two in 12 partitions.
	if got := other["records.lost.acked"].Value; got < 200e3/12*2*57 || got > 200e3/6*2*61 {
		t.Errorf("a crash at noon can take %g records", got)
	}
	for _, c := range []struct {
		config, faults string
		known          bool
		lost           float64
	}{
		{"acks: 1", "", true, 0},
		{"acks: 1", night + ", " + noon, true, one["records.lost.acked"].Value + other["records.lost.acked"].Value},
		{"acks: 1", noon + ", " + shared, false, 0},
		{"acks: 1", chance, false, 0},
		{"acks: all", chance, false, 0},
		{"acks: all", noon + ", " + shared, true, 0},
		{"acks: all", "{at: 1 h, kind: rack_loss, target: rack 1}", true, 0},
		{"acks: all", "{at: 1 h, kind: disk_loss, target: broker 1}, {at: 1 h, kind: disk_loss, target: broker 2}", false, 0},
		{"acks: all", "{at: 1 h, kind: broker_crash, target: each}", false, 0},
		{"acks: 0", "{at: 1 h, kind: broker_crash, target: each}", true, 0},
	} {
		spec, all := bounded(t, c.config, c.faults)
		b := all["records.lost.acked"]
		if b.Known != c.known || math.Abs(b.Value-c.lost) > 1e-6 || b.Known == strings.Contains(b.None, "run") {
			t.Errorf("%s, %s: %+v, want %v and %g", c.config, c.faults, b, c.known, c.lost)
		}
		if spares := Spares(spec, &spec.Producers[0], 0); spares != (c.known && c.lost == 0) {
			t.Errorf("%s, %s: spared %v", c.config, c.faults, spares)
		}
	}
}
