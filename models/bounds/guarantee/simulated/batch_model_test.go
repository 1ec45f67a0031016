package simulated

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A randomClusterConfig is a small, randomly chosen cluster and topic configuration.
type randomClusterConfig struct {
	brokers, racks, controllers, replicationFactor, minISR int
	acks                                                   string
}

func (s *randomClusterConfig) scenarioYAML(faults []string) string {
	racks := ""
	if s.racks > 0 {
		racks = fmt.Sprintf(", racks: %d", s.racks)
	}
	return fmt.Sprintf(`scenario: setup
duration: 16 s
drain: 1 min
replications: 1
cluster: {brokers: %d, controllers: %d%s}
topics: [{name: t, partitions: 8, replication_factor: %d, config: {min.insync.replicas: %d}}]
producers: [{name: p, topic: t, rate: 40/s, record_size: 100 B, keys: {count: 1000, skew: 0}, client: java, config: {acks: %s}}]
faults: [%s]
`, s.brokers, s.controllers, racks, s.replicationFactor, s.minISR, s.acks, strings.Join(faults, ", "))
}

// run simulates the setup once and returns the number of records offered, acknowledged, and lost
// after being acknowledged.
func (s *randomClusterConfig) run(t *testing.T, seed int, faults []string) (offered, acked, lost float64) {
	t.Helper()
	spec := mustParse(t, s.scenarioYAML(faults), fmt.Sprintf("seed=%d", seed))
	model, err := batch.New(spec)
	if err != nil {
		t.Fatal(err)
	}
	r, err := model.NewRunner().Run(context.Background(), 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, o := range r.Observations {
		switch o.Name {
		case "records.generated":
			offered = o.Value
		case "records.acked":
			acked = o.Value
		case "records.lost.acked":
			lost = o.Value
		}
	}
	if offered == 0 {
		t.Fatal("nothing was offered")
	}
	return offered, acked, lost
}

// weakestGuaranteeLevel returns the level of the weakest guarantee of the given kind.
func weakestGuaranteeLevel(all []guarantee.Guarantee, kind string) int {
	for i := range all {
		if all[i].Kind == kind {
			return all[i].Level
		}
	}
	return 0
}

// replicaFaults returns n faults: one on the leader of partition t-0 and the rest on its followers.
func replicaFaults(kind string, n int) []string {
	var faults []string
	for i := range n {
		target := "follower of t-0"
		if i == 0 {
			target = "leader of t-0"
		}
		faults = append(faults, fmt.Sprintf("{at: 6 s, kind: %s, target: %s}", kind, target))
	}
	return faults
}

// consecutiveFaults returns faults on n consecutive brokers or racks, starting at index first.
func consecutiveFaults(kind, what string, all, first, n int) []string {
	var faults []string
	for i := range n {
		faults = append(faults, fmt.Sprintf("{at: 6 s, kind: %s, target: %s %d}", kind, what, 1+(first+i)%all))
	}
	return faults
}

// TestGuaranteesHoldInBatchModel permanently fails as many brokers or racks as a setup is
// guaranteed to tolerate. No acknowledged record may be lost, and every offered record must be
// acknowledged. Failing one more broker or rack must stop writes for at least one choice of
// targets.
func TestGuaranteesHoldInBatchModel(t *testing.T) {
	t.Parallel()
	seeds := effort.Seeds(t, effort.Counts{Quick: 30})
	draw := builder.New(uint64(1+seeds[0]), "guarantee", "setups")
	for _, i := range seeds {
		s := randomClusterConfig{
			brokers:     3 + draw.IntN(3),
			controllers: draw.PickInt(0, 1, 3),
			acks:        draw.Pick("all", "all", "1"),
		}
		s.racks = draw.IntN(s.brokers + 1)
		s.replicationFactor = 1 + draw.IntN(3)
		s.minISR = 1 + draw.IntN(s.replicationFactor)
		all := guarantee.ForScenario(mustParse(t, s.scenarioYAML(nil)))
		first := draw.IntN(s.brokers)

		safe := func(what string, faults []string) {
			if _, _, lost := s.run(t, i, faults); !(lost <= 0) {
				t.Errorf("%+v, seed %d: %s may be lost for good, and %.0f acknowledged records were: %v",
					s, i, what, lost, faults)
			}
		}
		if n := weakestGuaranteeLevel(all, guarantee.AckedReplicas) - 1; n > 0 {
			safe(fmt.Sprintf("%d brokers", n), replicaFaults("machine_loss", n))
		}
		if n := weakestGuaranteeLevel(all, guarantee.RackLossTolerance); n > 0 {
			safe(fmt.Sprintf("%d racks", n), consecutiveFaults("rack_loss", "rack", s.racks, first, n))
		}

		stops := func(faults []string) bool {
			offered, acked, _ := s.run(t, i, faults)
			return acked < offered
		}
		n := weakestGuaranteeLevel(all, guarantee.BrokerOutageTolerance)
		if n > 0 && (stops(replicaFaults("broker_crash", n)) ||
			stops(consecutiveFaults("broker_crash", "broker", s.brokers, first, n))) {
			t.Errorf("%+v, seed %d: %d brokers may be away, and writes stop without them", s, i, n)
		}
		if !stops(replicaFaults("broker_crash", n+1)) &&
			!stops(controllerCrashFaults(mustParse(t, s.scenarioYAML(nil)), n+1)) {
			t.Errorf("%+v, seed %d: no more than %d brokers may be away, and writes go on without one more", s, i, n)
		}
		if s.racks == 0 {
			continue
		}
		n = weakestGuaranteeLevel(all, guarantee.RackOutageTolerance)
		if n > 0 && stops(consecutiveFaults("rack_loss", "rack", s.racks, first, n)) {
			t.Errorf("%+v, seed %d: %d racks may be away, and writes stop without them", s, i, n)
		}
		stopped := false
		for from := 0; from < s.racks && !stopped; from++ {
			stopped = stops(consecutiveFaults("rack_loss", "rack", s.racks, from, n+1))
		}
		if !stopped {
			t.Errorf("%+v, seed %d: no more than %d racks may be away, and writes go on without one more", s, i, n)
		}
	}
}

// controllerCrashFaults returns crash faults for n brokers that are also controllers.
func controllerCrashFaults(spec *scenario.Spec, n int) []string {
	var faults []string
	if c := &spec.Clusters[0]; c.Controllers == 0 {
		for _, b := range c.VoterBrokerIndexes()[:min(n, c.VoterCount())] {
			faults = append(faults, fmt.Sprintf("{at: 6 s, kind: broker_crash, target: broker %d}", b+1))
		}
	}
	return faults
}
