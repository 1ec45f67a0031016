package benchmarks

import (
	"math"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/sizing"
)

const planCommand = "plan" // name: kafkasim plan, which calculates in place of a model

// busyCores returns the cores per broker that a model uses for StreamNative's cluster at 100 MB/s.
func busyCores(t *testing.T, model string, overrides ...string) float64 {
	t.Helper()
	b := benchmark{Source: "StreamNative", Figures: []figure{{Statistic: "cores"}}, Set: slices.Concat([]string{
		"duration=3s", "producers.p.rate=1000/s", "producers.p.record_size=100000 B", "topics.t.partitions=6",
	}, overrides)}
	if model != planCommand {
		_, cores, _ := b.Figures[0].predict(b.simulate(t, model))
		return cores
	}
	spec := b.parse(t)
	var d sizing.Demand
	if err := d.SetLoadFromScenario(spec); err != nil {
		t.Fatal(err)
	}
	capacity := sizing.CapacityOf(spec.Clusters[0].Brokers[0].Hardware)
	usages := d.ResourceUsages(&capacity, 3)
	return usages[slices.IndexFunc(usages, func(u sizing.ResourceUsage) bool { return u.Resource == sizing.CPU })].Load
}

// Each broker exchanges 33 MB/s with producers, 33 MB/s with consumers and 133 MB/s with other brokers.
// TLS costs 1 ms per MB. The tolerance allows for fetches that merge when requests take longer.
func TestTLSCostsTheSameInEveryModel(t *testing.T) {
	effort.Long(t)
	for _, model := range []string{"batch", "flow", planCommand} {
		plaintext := busyCores(t, model)
		for setting, want := range map[string]float64{
			"producers.p.config.security.protocol=SSL":          0.0333,
			"consumers.g.config.security.protocol=sasl_ssl":     0.0333,
			"cluster.config.security.inter.broker.protocol=SSL": 0.1333,
		} {
			if got := busyCores(t, model, setting) - plaintext; !(math.Abs(got/want-1) <= 0.2) {
				t.Errorf("%s: %s adds %.3f cores, want %.3f", model, setting, got, want)
			}
		}
	}
}

// The flow model's closed form assumes Poisson arrivals, so it gets the usual tolerance of 25 %. A plan
// reserves 50 fetches per second: 1,194 more partitions per broker at 4 µs each are 0.239 cores.
func TestPartitionsCostCPUInEveryModel(t *testing.T) {
	added := func(model string) float64 {
		return busyCores(t, model, "topics.t.partitions=1200") - busyCores(t, model)
	}
	batch, flow, planned := added("batch"), added("flow"), added(planCommand)
	if !(batch >= planned) || !(math.Abs(flow/batch-1) <= 0.25) || !(math.Abs(planned-0.239) <= 0.001) {
		t.Errorf("the partitions add %.2f cores in the batch model, %.2f in the flow model and %.3f in a plan",
			batch, flow, planned)
	}
}

// A consumer reads 2.7 MB/s from each disk of 8 MB/s, which causes the full stall of 900 ms. More than a
// tenth of the records meet a stall, so the p99 is at least three quarters of it. Some records meet a
// second stall on a follower.
func TestBacklogReadsStallProducersInBothModels(t *testing.T) {
	for _, model := range []string{"batch", "flow"} {
		for cache, want := range map[string][2]float64{"20 MB": {675, 1800}, "10 GB": {0, 20}} {
			b := benchmark{Source: "StreamNative", Figures: []figure{{Statistic: "p99"}}, Set: []string{
				"duration=120s", "producers.p.rate=100/s", "producers.p.record_size=40000 B", "topics.t.partitions=6",
				"cluster.hardware.disk_read=8 MB/s", "cluster.hardware.page_cache=" + cache,
				"consumers.g.processing.time=10 ms",
				"faults=[{at: 10 s, kind: consumer_stop, target: members of g, duration: 50 s}]",
			}}
			if _, p99, _ := b.Figures[0].predict(b.simulate(t, model)); !(p99 >= want[0] && p99 <= want[1]) {
				t.Errorf("%s model with a cache of %s: p99 of %.0f ms, want %v", model, cache, p99, want)
			}
		}
	}
}

// With 1 MiB segments, every tenth record of 100 kB waits for a roll.
func TestAppendsWaitForSegmentRolls(t *testing.T) {
	b := benchmark{Source: "StreamNative", Figures: []figure{{Statistic: "p99"}}, Set: []string{
		"producers.p.rate=20/s",
		"producers.p.record_size=100000 B",
		"producers.p.config.acks=1",
		"topics.t.partitions=1",
		"topics.t.config.segment.bytes=1048576",
		"cluster.hardware.segment_roll=40 ms",
	}}
	if _, p99, _ := b.Figures[0].predict(b.simulate(t, "batch")); !(p99 >= 40 && p99 <= 45) {
		t.Errorf("p99 of %.1f ms, want the roll's 40 ms and the usual few ms", p99)
	}
}
