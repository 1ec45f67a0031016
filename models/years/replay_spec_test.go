package years

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestReplaySpecKeepsOriginalCluster checks that a replay has all brokers and names of the scenario
// and the load at the hour of the incident, but a shortened downtime. A load that would take too
// long to simulate is reduced, and the note reports it.
func TestReplaySpecKeepsOriginalCluster(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		peak, brokers string
		rate          float64 // expected records/s of the replay; 0 if there is no replay
	}{
		{"1000/s", "5", 500},
		{"1M/s", "5", 3906},
		{"1000/s", "200", 0},
	} {
		spec, problems := parse.Scenario("s.yaml", []byte(`scenario: s
duration: 8760 h
cluster: {brokers: `+c.brokers+`, controllers: 3}
topics: [{name: orders, partitions: 12, replication_factor: 3}]
producers: [{name: shop, topic: orders, rate: {shape: diurnal, peak: `+c.peak+
			`, peak_to_trough: 1000000}, record_size: 1 KiB}]
faults: [{process: exponential, mtbf: 1000 h, each: broker, kind: machine_loss, duration: 6 h}]
`), parse.Options{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		s := clusterLayout{spec: spec, loadCyclePeriod: loadPeriod(spec)}
		x := incident{faults: []scenario.Fault{{
			// The fault starts at 06:00 on the second day.
			Kind: scenario.MachineLoss, At: incidentWarmupTime + 30*time.Hour, Duration: 6 * time.Hour,
			Target: scenario.Target{Kind: scenario.TargetBroker, Node: 4},
		}}}
		replay, note := s.replaySpec(&x)
		if replay == nil {
			if c.rate != 0 {
				t.Errorf("%+v: there is no example", c)
			}
			continue
		}
		if got := float64(replay.Producers[0].Rate.Peak); !(got >= 0.99*c.rate && got <= 1.01*c.rate) {
			t.Errorf("%+v: %.0f records/s, %q", c, got, note)
		}
		messages.Check(t, c.peak, note)
		if len(replay.Clusters[0].Brokers) != 5 || replay.Topics[0].Name != "orders" ||
			replay.Faults[0].Target.Node != 4 || replay.Duration > 5*time.Minute {
			t.Errorf("%+v: another cluster than the reader's: %+v", c, replay)
		}
	}
}
