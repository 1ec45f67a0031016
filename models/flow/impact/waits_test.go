package impact

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// The simulation shortens the hour for which the only replica is down.
func TestStallPhasesIncludeSkippedTime(t *testing.T) {
	spec := mustParse(t, strings.ReplaceAll(lowLoadScenario, "replication_factor: 3, config: {min.insync.replicas: 2}",
		"replication_factor: 1"))
	incident := crashIncident(0, 10, time.Hour)
	incident.PlacementClasses = []PlacementClass{"\x01"}
	outcomes, err := NewSampler(spec, Options{}).Outcomes(t.Context(), incident, 0)
	if err != nil {
		t.Fatal(err)
	}
	o := &outcomes[0]
	i := slices.IndexFunc(o.StallPhases, func(p StallPhase) bool { return p.Event == wait.NoReplica })
	if i < 0 || i+1 == len(o.StallPhases) || o.StallPhases[i+1].From-o.StallPhases[i].From < 3595*time.Second {
		t.Errorf("the stall %v has the phases %v, want an hour of %s", o.ProduceStall, o.StallPhases, wait.NoReplica)
	}
}

const latencyObjectives = "objectives: [p99(produce.latency) < 1 s, p99(delivery.latency) < 1 s]\n"

// Baselines without latency waits must not be reused by a scenario that needs them.
func TestBaselinesKeepLatencyWaitsOnlyForObjectives(t *testing.T) {
	cache := new(Cache)
	for _, objectives := range []string{"", latencyObjectives} {
		s := NewSampler(mustParse(t, lowLoadScenario+objectives), Options{Cache: cache})
		topic, err := s.Baseline(t.Context(), 0, 10)
		if err != nil {
			t.Fatal(err)
		}
		group, err := s.GroupBaseline(t.Context(), 0, 0, 10, 10)
		if err != nil {
			t.Fatal(err)
		}
		for _, waits := range []LatencyWaits{topic.LatencyWaitsByProducer[0], group.Waits.DeliveryLatency} {
			if n := len(waits.Observations()); (n > 0) != (objectives != "") {
				t.Errorf("with the objectives %q, a baseline has %d latency waits", objectives, n)
			}
		}
	}
}

func TestBaselineWaitsAddUpToItsLatency(t *testing.T) {
	b, err := NewSampler(mustParse(t, lowLoadScenario+latencyObjectives), Options{}).Baseline(t.Context(), 0, 10)
	if err != nil {
		t.Fatal(err)
	}
	var mean wait.Parts
	for _, o := range b.LatencyWaitsByProducer[0].Observations() {
		mean.AddAll(o.Parts, o.Weight)
	}
	// The latencies in a bucket differ by at most 1/32.
	want := b.ProduceLatencyByProducer[0].Mean() / float64(time.Second)
	if !(math.Abs(mean.Total()/want-1) <= 1.0/32) || mean.ByReason()[0].Reason != wait.Linger {
		t.Errorf("the mean parts are %v, want %g s, mostly linger", mean, want)
	}
	if got := b.StallWait.Parts.Total(); !(math.Abs(got-b.LongestProduceStall.Seconds()) < 1e-6) {
		t.Errorf("the parts of a stall of %v add up to %g s", b.LongestProduceStall, got)
	}
}

func TestGroupBaselineWaitsAddUpToItsFigures(t *testing.T) {
	b, err := NewSampler(mustParse(t, lowLoadScenario+latencyObjectives),
		Options{}).GroupBaseline(t.Context(), 0, 0, 100, 100)
	if err != nil {
		t.Fatal(err)
	}
	for sample, waits := range map[*stats.Sketch]LatencyWaits{
		b.DeliveryLatency: b.Waits.DeliveryLatency, b.LagTime: b.Waits.LagTime,
	} {
		var mean wait.Parts
		for _, o := range waits.Observations() {
			mean.AddAll(o.Parts, o.Weight)
		}
		want := sample.Mean() / float64(time.Second)
		if !(math.Abs(mean.Total()/want-1) <= 1.0/32) || mean.Of(wait.Processing) == 0 {
			t.Errorf("the mean parts are %v, want %g s with some processing", mean, want)
		}
	}
}
