package batch

import (
	"math"
	"slices"
	"testing"
	"time"

	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// TestFailoverTimeMatchesSessionTimeoutFormula checks the distribution of leader failover times
// (docs/kafka.md A.8 and J.13). A crashed leader is detected only by its missing heartbeats: at the
// first check (every 1.125 s) at least 9 s after its last heartbeat (every 2 s). That gives 9 −
// U(0, 2) + U(0, 1.125) s, plus the append linger, commit and sync of the metadata log.
//
// The test compares 1,200 simulation runs with as many draws from the formula. It first aligns the
// medians, to remove the tens of milliseconds that the metadata log adds. p < 1e-4 would occur by
// chance for one seed in 10,000, and the seed is fixed.
func TestFailoverTimeMatchesSessionTimeoutFormula(t *testing.T) {
	s := testScenario{
		duration: "13 s", drainTime: "5 s",
		producersYAML: "  - {name: p, topic: events, rate: 2/s, record_size: 100 B, client: java, " +
			"config: {acks: all}}\n",
		faultsYAML: "  - {at: 2 s, kind: broker_crash, target: leader of events-0}\n",
	}.newRunner(t)
	n := 1200
	draws := rng.New(1, "test", "failover formula")
	var simulated, formula []float64
	for i := range n {
		o := s.run(i)
		if lost := o.metricValue("records.lost.acked"); lost != 0 {
			t.Fatalf("replication %d lost %g records acknowledged with acks=all", i, lost)
		}
		longest, failed := o.maxOfDistribution("leader.failover{topic=events}")
		if !failed {
			t.Fatalf("replication %d had no failover", i)
		}
		simulated = append(simulated, time.Duration(longest).Seconds())
		formula = append(formula, 9-2*draws.Float64()+1.125*draws.Float64())
	}
	offset := medianOf(simulated) - medianOf(formula)
	// Allow the medians to differ for two reasons. The metadata log adds up to 25 ms of append
	// linger and about 1 ms of sync. Sampling noise adds up to 0.1 s, which is four standard errors
	// for 1,200 values with a standard deviation of 0.66 s.
	assertBetween(t, "the way from the decision to the registered leader", offset, -0.1, 0.15)
	for i := range simulated {
		simulated[i] -= offset
	}
	slices.Sort(simulated)
	slices.Sort(formula)
	// Two samples of size n from the same distribution exceed this Kolmogorov-Smirnov distance once
	// in 10,000 times (Smirnov 1948).
	if d := stat.KolmogorovSmirnov(simulated, nil, formula, nil); !(d <= 2.225*math.Sqrt(2/float64(n))) {
		t.Errorf("the failover times do not follow the formula: the distributions are up to %.3f apart", d)
	}
}

// medianOf returns the median of values without modifying them.
func medianOf(values []float64) float64 { return stats.Quantile(slices.Clone(values), 0.5) }

// TestHeartbeatsAndSessionChecksKeepTheirPhase checks the periodic timers (docs/kafka.md J.13). A
// heartbeat is sent 2 s after the previous response, so heartbeats are a few milliseconds more than
// 2 s apart, and session checks are 1.125 s apart. Both keep their phase for the cluster's
// lifetime, so crashes at fixed intervals are not independent samples.
func TestHeartbeatsAndSessionChecksKeepTheirPhase(t *testing.T) {
	s := testScenario{
		producersYAML: "  - {name: p, topic: events, rate: 1/s, record_size: 100 B, client: java, " +
			"config: {acks: all}}\n",
	}.newRunner(t)
	var heartbeats, checks []sim.Time
	s.runWithHook(0, func(_ *world, e *sim.Event) {
		switch {
		case e.Kind == evBrokerHeartbeatDue && e.Entity == 0:
			heartbeats = append(heartbeats, e.At)
		case e.Kind == evStaleBrokerCheck:
			checks = append(checks, e.At)
		}
	})
	if len(heartbeats) < 15 || len(checks) < 30 {
		t.Fatalf("%d beats and %d checks in 40 s", len(heartbeats), len(checks))
	}
	for i := 1; i < len(heartbeats); i++ {
		// Expect slightly more than the 2 s heartbeat interval, because each heartbeat also takes
		// one round trip and two thread handoffs of a few hundred µs.
		assertBetween(t, "time between heartbeats", heartbeats[i].Sub(heartbeats[i-1]).Seconds(), 2.0001, 2.01)
	}
	for i := 1; i < len(checks); i++ {
		if d := checks[i].Sub(checks[i-1]); d != 1125*time.Millisecond {
			t.Errorf("checks are %v apart", d)
		}
	}
	// Check that two crashes 18 s apart are fenced after the same delay. The delay depends only on
	// the crash time modulo the heartbeat and session check periods, and 18 s is exactly nine
	// heartbeats or 16 checks. The heartbeats drift by only 9 × 3 ms in that time.
	fence := func(kill sim.Time) time.Duration {
		last := heartbeats[0]
		for _, b := range heartbeats {
			if b <= kill {
				last = b
			}
		}
		check := checks[0]
		for check <= last.Add(9*time.Second) {
			check = check.Add(1125 * time.Millisecond)
		}
		return check.Sub(kill)
	}
	for kill := simTime(0); kill < simTime(8*time.Second); kill = kill.Add(777 * time.Millisecond) {
		d := (fence(kill.Add(18*time.Second)) - fence(kill)).Abs()
		if d > time.Millisecond && d != 1125*time.Millisecond {
			t.Errorf("two kills 18 s apart are fenced after times that differ by %v", d)
		}
	}
}

// TestHealedNetworkPartitionDoesNotCountTowardFailover briefly separates a leader from its
// controller, for too short a time to be replaced. The failover time of a later crash must be
// measured from that crash.
func TestHealedNetworkPartitionDoesNotCountTowardFailover(t *testing.T) {
	t.Parallel()
	o := testScenario{
		duration: "40 s",
		producersYAML: "  - {name: p, topic: events, rate: 10/s, record_size: 100 B, client: java, " +
			"config: {acks: 1}}\n",
		faultsYAML: "  - {at: 2 s, kind: partition, between: [[broker 1], [controller 101]], duration: 3 s}\n" +
			"  - {at: 20 s, kind: broker_crash, target: broker 1}\n",
	}.newRunner(t).run(0)
	longest, failed := o.maxOfDistribution("leader.failover{topic=events}")
	if !failed {
		t.Fatal("nobody was elected")
	}
	assertBetween(t, "seconds from the crash to its successor", time.Duration(longest).Seconds(), 6.9, 10.4)
}
