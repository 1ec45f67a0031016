package guarantee_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A setup is a small random one.
type setup struct {
	brokers, racks, controllers, copies, minISR int
	acks                                        string
}

func (s *setup) source(faults []string) string {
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
`, s.brokers, s.controllers, racks, s.copies, s.minISR, s.acks, strings.Join(faults, ", "))
}

// run is what one run acknowledges of what is offered, and loses of that.
func (s *setup) run(t *testing.T, seed int, faults []string) (offered, acked, lost float64) {
	t.Helper()
	spec := guarantee.Parse(t, s.source(faults), fmt.Sprintf("seed=%d", seed))
	plane, err := batch.New(spec)
	if err != nil {
		t.Fatal(err)
	}
	r, err := plane.NewRunner().Run(context.Background(), 0)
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

// level is the weakest guarantee of a kind.
func level(all []guarantee.Guarantee, kind string) int {
	for i := range all {
		if all[i].Kind == kind {
			return all[i].Level
		}
	}
	return 0
}

// replicas are faults that hit the leader of a partition and the first of its followers.
func replicas(kind string, n int) []string {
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

// servers are faults that hit n brokers, or racks, from one on.
func servers(kind, what string, all, first, n int) []string {
	var faults []string
	for i := range n {
		faults = append(faults, fmt.Sprintf("{at: 6 s, kind: %s, target: %s %d}", kind, what, 1+(first+i)%all))
	}
	return faults
}

// TestGuaranteesHoldInTheTruthModel breaks as much as a setup is said to bear, for good: then nothing
// that was acknowledged is lost, and all that is offered is acknowledged. One broker or rack more
// stops writes in one of the ways in which it can be chosen.
func TestGuaranteesHoldInTheTruthModel(t *testing.T) {
	t.Parallel()
	draw := rng.New(1, "guarantee", "setups")
	for i := range effort.Choose(8, 30, 1000) {
		s := setup{brokers: 3 + draw.IntN(3), controllers: []int{0, 1, 3}[draw.IntN(3)], acks: []string{"all", "all", "1"}[draw.IntN(3)]}
		s.racks = draw.IntN(s.brokers + 1)
		s.copies = 1 + draw.IntN(3)
		s.minISR = 1 + draw.IntN(s.copies)
		all := guarantee.Of(guarantee.Parse(t, s.source(nil)))
		first := draw.IntN(s.brokers)

		safe := func(what string, faults []string) {
			if _, _, lost := s.run(t, i, faults); lost > 0 {
				t.Errorf("%+v, seed %d: %s may be lost for good, and %.0f acknowledged records were: %v", s, i, what, lost, faults)
			}
		}
		if n := level(all, guarantee.Copies) - 1; n > 0 {
			safe(fmt.Sprintf("%d brokers", n), replicas("machine_loss", n))
		}
		if n := level(all, guarantee.RacksLost); n > 0 {
			safe(fmt.Sprintf("%d racks", n), servers("rack_loss", "rack", s.racks, first, n))
		}

		stops := func(faults []string) bool {
			offered, acked, _ := s.run(t, i, faults)
			return acked < offered
		}
		n := level(all, guarantee.BrokersAway)
		if n > 0 && (stops(replicas("broker_crash", n)) || stops(servers("broker_crash", "broker", s.brokers, first, n))) {
			t.Errorf("%+v, seed %d: %d brokers may be away, and writes stop without them", s, i, n)
		}
		if !stops(replicas("broker_crash", n+1)) && !stops(voters(guarantee.Parse(t, s.source(nil)), n+1)) {
			t.Errorf("%+v, seed %d: no more than %d brokers may be away, and writes go on without one more", s, i, n)
		}
		if s.racks == 0 {
			continue
		}
		n = level(all, guarantee.RacksAway)
		if n > 0 && stops(servers("rack_loss", "rack", s.racks, first, n)) {
			t.Errorf("%+v, seed %d: %d racks may be away, and writes stop without them", s, i, n)
		}
		stopped := false
		for from := 0; from < s.racks && !stopped; from++ {
			stopped = stops(servers("rack_loss", "rack", s.racks, from, n+1))
		}
		if !stopped {
			t.Errorf("%+v, seed %d: no more than %d racks may be away, and writes go on without one more", s, i, n)
		}
	}
}

// voters are crashes of n brokers that are controllers too.
func voters(spec *scenario.Spec, n int) []string {
	var faults []string
	if c := &spec.Clusters[0]; c.Controllers == 0 {
		for _, b := range c.VotingBrokers()[:min(n, c.Voters())] {
			faults = append(faults, fmt.Sprintf("{at: 6 s, kind: broker_crash, target: broker %d}", b+1))
		}
	}
	return faults
}
