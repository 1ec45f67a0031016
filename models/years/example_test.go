package years

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestExamplesAreOfTheReadersCluster: an example has all brokers and the names of the scenario, the load of its hour,
// and not the hours that a machine is away; a load that would take too long to play is smaller, and the note says so.
func TestExamplesAreOfTheReadersCluster(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		peak, brokers string
		rate          float64 // of the example; 0: there is none
		note          string
	}{
		{"1000/s", "5", 500, "for 6 h, here for 120 s"},
		{"1M/s", "5", 3906, "for 6 h, here for 120 s, with 0.8 % of the load"},
		{"1000/s", "200", 0, ""},
	} {
		spec, problems := scenarios.Parse("s.yaml", []byte(`scenario: s
duration: 8760 h
cluster: {brokers: `+c.brokers+`, controllers: 3}
topics: [{name: orders, partitions: 12, replication_factor: 3}]
producers: [{name: shop, topic: orders, rate: {shape: diurnal, peak: `+c.peak+`, peak_to_trough: 1000000}, record_size: 1 KiB}]
faults: [{process: exponential, mtbf: 1000 h, each: broker, kind: machine_loss, duration: 6 h}]
`), nil)
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		s := setup{spec: spec, period: periodOf(spec)}
		x := incident{faults: []scenario.Fault{{
			Kind: scenario.MachineLoss, At: before + 30*time.Hour, Duration: 6 * time.Hour, // at six in the morning
			Target: scenario.Target{Kind: scenario.TargetBroker, Node: 4},
		}}}
		own, note := s.example(&x)
		if own == nil {
			if c.rate != 0 {
				t.Errorf("%+v: there is no example", c)
			}
			continue
		}
		if got := float64(own.Producers[0].Rate.Peak); note != c.note || got < 0.99*c.rate || got > 1.01*c.rate {
			t.Errorf("%+v: %.0f records/s, %q", c, got, note)
		}
		if len(own.Clusters[0].Brokers) != 5 || own.Topics[0].Name != "orders" || own.Faults[0].Target.Node != 4 || own.Duration > 5*time.Minute {
			t.Errorf("%+v: another cluster than the reader's: %+v", c, own)
		}
	}
}
