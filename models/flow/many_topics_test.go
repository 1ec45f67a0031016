package flow

import (
	"fmt"
	"runtime"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/large"
	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// newManyTopicsRun returns a function that prepares the model and simulates the first run. Its
// calls share their samples.
func newManyTopicsRun(
	tb testing.TB,
	topics int,
	highestRate float64,
	changes ...scenario.Override,
) func() result.Replication {
	tb.Helper()
	spec, problems := parse.Scenario(
		"many.yaml",
		[]byte(large.DistinctTopicsScenario(topics, highestRate)),
		parse.Options{Overrides: changes},
	)
	if len(problems) > 0 {
		tb.Fatal(problems)
	}
	sampler := impact.NewSampler(spec, impact.Options{Workers: 1})
	return func() result.Replication {
		out, err := New(spec).NewRunner(sampler).Run(tb.Context(), 0)
		if err != nil {
			tb.Fatal(err)
		}
		return out
	}
}

// The test is not parallel, because it counts the allocations of the whole process.
func TestManyTopicsKeepTheirCountsAndAllocateLinearly(t *testing.T) { //nolint:paralleltest // see above
	effort.Long(t)
	const few, many, highestRate, secondsPerDay = 100, 800, 20, 86_400
	var bytesPerTopic []float64
	for _, topics := range []int{few, many} {
		run := newManyTopicsRun(t, topics, highestRate)
		values := map[string]float64{}
		for _, o := range run().Observations {
			values[o.Name] = o.Value
		}
		for i := range topics {
			for _, name := range []string{"records.acked{topic=t%d}", "records.acked{producer=p%d}"} {
				name = fmt.Sprintf(name, i) // The tolerance covers the rounding to whole records.
				flowtest.CheckClose(t, name, values[name], large.RateOfDistinctTopic(i, highestRate)*secondsPerDay,
					1e-4)
			}
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		run()
		runtime.ReadMemStats(&after)
		bytesPerTopic = append(bytesPerTopic, float64(after.TotalAlloc-before.TotalAlloc)/float64(topics))
	}
	// Each topic has a list of faults and a share on more brokers of the larger cluster, which adds up to a half.
	if !(bytesPerTopic[1] < 1.5*bytesPerTopic[0]) {
		t.Errorf("a run allocates %.0f bytes per topic with %d and %d topics", bytesPerTopic, few, many)
	}
}

// BenchmarkManyTopics measures one run of distinct topics whose samples are cached.
func BenchmarkManyTopics(b *testing.B) {
	const highestRate = 5000
	for _, c := range []struct {
		name    string
		topics  int
		changes []scenario.Override
	}{
		{"topics=200", 200, nil},
		{"topics=2000", 2000, nil},
		{"topics=2000,overloaded", 2000, []scenario.Override{{Path: "cluster.brokers", Value: "6"}}},
	} {
		b.Run(c.name, func(b *testing.B) {
			run := newManyTopicsRun(b, c.topics, highestRate, c.changes...)
			run()
			b.ReportAllocs()
			for b.Loop() {
				run()
			}
		})
	}
}
