package fixes_test

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/rerun/reruntest"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// TestPredictedFixEffectsHoldWithOtherSeeds finds fixes for generated scenarios with several
// producers and groups, and then runs each fix with another seed. The metric has to fall within the
// fix's prediction interval.
//
// One value in twenty falls outside a 95 % interval by chance, so such cases are only logged. The
// test fails if there are enough of them to refute a coverage of 95 %, by a one-sided binomial test
// at 1 %. With 200 fixes, 18 may fall outside. A fix that is reported as proven must always hold.
func TestPredictedFixEffectsHoldWithOtherSeeds(t *testing.T) {
	t.Parallel()
	count := effort.ByTestMode(2, 5, 200)
	var offered, misses, ran, advised atomic.Int64
	t.Run("scenario", func(t *testing.T) {
		for seed := range uint64(count) {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				t.Parallel()
				ran.Add(1)
				text, model := randomMultiClientScenario(seed)
				t.Log(text)
				c := reruntest.Simulate(t, text, model)
				metric := worstProblem(c.Set)
				if metric == "" {
					return
				}
				found := search(t, c, metric).Cures
				if len(found) == 0 {
					return
				}
				advised.Add(1)
				for i := range found {
					offered.Add(1)
					if !isFixEffectReproduced(t, c, &found[i], 1000+seed) {
						misses.Add(1)
					}
				}
			})
		}
	})
	t.Logf("%d of %d scenarios got %d fixes, of which %d missed their interval",
		advised.Load(), ran.Load(), offered.Load(), misses.Load())
	const twoSidedConfidence = 0.98
	if stats.ClopperPearsonInterval(int(misses.Load()), int(offered.Load()), twoSidedConfidence).Low > 0.05 {
		t.Errorf("%d of %d fixes missed their 95 %% interval", misses.Load(), offered.Load())
	}
	if stats.ClopperPearsonInterval(int(advised.Load()), int(ran.Load()), twoSidedConfidence).High < 0.7 ||
		advised.Load() == 0 {
		t.Errorf("only %d of %d scenarios got a fix, although most have a setting to correct",
			advised.Load(), ran.Load())
	}
}

// isFixEffectReproduced runs a scenario with a fix's flags and another seed, and reports whether
// the metric falls within the fix's prediction interval.
func isFixEffectReproduced(t *testing.T, c *reruntest.Case, fix *result.Fix, seed uint64) bool {
	t.Helper()
	set := c.With(t, append(slices.Clone(fix.Overrides), fmt.Sprint("seed=", seed))...).Set
	e := fix.Effect
	got := observedFigure(t, set, e)
	within := float64(e.PredictionInterval[0]) <= got && got <= float64(e.PredictionInterval[1])
	t.Logf("within=%v %s step %d, got %.4g: %s: %s %v",
		within, set.Plane, fix.StepNumber, got, fix.Headline(), fix.Improvement, fix.Overrides)
	if e.IsProvenLossless && !within {
		t.Errorf("%s is %g, although it was proven to be 0", e.Metric, got)
	}
	return within
}

// worstProblem returns the first kind of loss that a result has, or else a stall or lag of at least a second.
func worstProblem(set *result.Set) string {
	for _, metric := range result.LostRecordMetricNames {
		if set.MeanOrZero(metric) > 0 {
			return metric
		}
	}
	for _, metric := range []string{"produce.stall", "lag.time"} {
		if set.MaxOrZero(metric) >= 1 {
			return metric
		}
	}
	return ""
}

// randomMultiClientScenario generates a short scenario with two topics, two or three producers, two
// consumer groups and one injected fault. Most clients get the same randomly chosen settings, so
// that they tend to share a problem. One scenario in five uses the flow model.
func randomMultiClientScenario(seed uint64) (text, model string) {
	b := builder.New(seed, "advice", "several clients")
	producer := func() string {
		return b.Pick("config: {acks: 1}", "config: {acks: 1}", "config: {acks: 0}", "config: {acks: all}",
			"client: franz-go",
			"config: {buffer.memory: 40000, max.block.ms: 200}",
			"config: {delivery.timeout.ms: 3000, request.timeout.ms: 2000}")
	}
	group := func() string {
		return b.Pick("processing: {time: 1 ms}", "processing: {time: 1 ms}, protocol: eager",
			"processing: {time: 1 ms}, client: franz-go",
			"processing: {time: 150 ms}", "processing: {time: 40 ms}, commit: before_processing")
	}
	mostly := func(shared string, other func() string) string { return b.Pick(shared, shared, shared, other()) }
	b.Linef("scenario: several-%d\nseed: %d\nduration: 20 s\nwarmup: 1 s\ndrain: 40 s\nruns: 8", seed, seed+1)
	b.Linef("cluster: {brokers: 3, racks: 3, controllers: %s, config: {offsets.topic.num.partitions: 2}}\ntopics:",
		b.Pick("1", "1", "0"))
	for _, name := range []string{"a", "b"} {
		b.Itemf("{name: %s, partitions: 3, replication_factor: %s}", name,
			b.Pick("3, config: {min.insync.replicas: 2}", "3, config: {min.insync.replicas: 2}", "3", "2",
				"2, config: {min.insync.replicas: 2}"))
	}
	b.Linef("producers:")
	shared := producer()
	for i := range 2 + b.IntN(2) {
		b.Itemf("{name: p%d, topic: %c, rate: %s/s, record_size: 1 KiB, %s}",
			i+1, "aba"[i], b.Pick("5", "10"), mostly(shared, producer))
	}
	b.Linef("consumers:")
	shared = group()
	for i := range 2 {
		b.Itemf("{group: g%d, topics: [%c], members: %s, %s}",
			i+1, "ab"[i], b.Pick("1", "2"), mostly(shared, group))
	}
	b.Linef("faults: [{at: 3 s, duration: %s, %s}]", b.Pick("12 s", "15 s"), b.Pick(
		"kind: broker_pause, target: broker 2", "kind: broker_pause, target: leader of a-0",
		"kind: broker_crash, target: broker 2",
		"kind: machine_loss, target: leader of b-0", "kind: rack_loss, target: rack 2",
		"kind: consumer_crash, target: member 1 of g1",
		"kind: slow_downstream, target: member 1 of g2, factor: 5",
	))
	if seed%5 == 4 {
		return b.YAML(), "flow"
	}
	return b.YAML(), "batch"
}
