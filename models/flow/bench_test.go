package flow

import (
	"context"
	"os"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/large"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// BenchmarkFullDayRun measures one run of the 24-hour scenario from the Netflix talk, with all
// incidents already sampled. Its variants have ten times the load or partitions, a duration of one
// week, an autoscaler that evaluates every 15 s without scaling, or about 200 rebalances.
func BenchmarkFullDayRun(b *testing.B) {
	scaler := scenario.Override{
		Path: "consumers.readers.autoscaler", Value: "{kind: keda, lag_threshold: 10000000, min: 500, max: 501}",
	}
	for _, c := range []struct {
		name                 string
		loadFactor           float64
		partitions, restarts int
		changes              []scenario.Override
	}{
		{"reference", 1, 1000, 0, nil},
		{"load=10", 10, 1000, 0, nil},
		{"partitions=10000", 1, 10_000, 0, nil},
		{"week", 1, 1000, 0, []scenario.Override{{Path: "duration", Value: "168 h"}}},
		{"autoscaler", 1, 1000, 0, []scenario.Override{scaler}},
		{"rebalances=200", 1, 1000, 67, nil},
		{
			"rebalances=200,eager",
			1,
			1000,
			67,
			[]scenario.Override{{Path: "consumers.readers.protocol", Value: "eager"}},
		},
		{"rebalances=200,autoscaler", 1, 1000, 67, []scenario.Override{scaler}},
	} {
		b.Run(c.name, func(b *testing.B) {
			benchmarkRuns(b, []byte(large.NetflixDayScenario(c.loadFactor, c.partitions, c.restarts)), c.changes)
		})
	}
}

// BenchmarkAutoscaledDayRun measures one run of a day in which a group scales with the load and three
// random brokers crash, with all incidents already sampled.
func BenchmarkAutoscaledDayRun(b *testing.B) {
	text, err := os.ReadFile("testdata/autoscaled-day.yaml")
	if err != nil {
		b.Fatal(err)
	}
	benchmarkRuns(b, text, nil)
}

// BenchmarkDayScaledOnLag is BenchmarkAutoscaledDayRun with KEDA, under which some members always lag.
func BenchmarkDayScaledOnLag(b *testing.B) {
	text, err := os.ReadFile("testdata/autoscaled-day.yaml")
	if err != nil {
		b.Fatal(err)
	}
	keda := scenario.Override{
		Path:  "consumers.0.autoscaler",
		Value: "{kind: keda, lag_threshold: 10000, min: 60, max: 600}",
	}
	benchmarkRuns(b, text, []scenario.Override{keda})
}

func benchmarkRuns(b *testing.B, text []byte, changes []scenario.Override) {
	b.Helper()
	spec, problems := parse.Scenario("day.yaml", text, parse.Options{Overrides: changes})
	if len(problems) > 0 {
		b.Fatal(problems)
	}
	r := New(spec).NewRunner(impact.NewSampler(spec, impact.Options{SamplesPerIncident: 12, Workers: 2}))
	for number := range 2 { // Run both seeds once before timing, to fill the cache of sampled incidents.
		if _, err := r.Run(context.Background(), number); err != nil {
			b.Fatal(err)
		}
	}
	number := 0
	for b.Loop() {
		if _, err := r.Run(context.Background(), number%2); err != nil {
			b.Fatal(err)
		}
		number++
	}
}
