package flow

import (
	"context"
	"testing"

	"github.com/kafkasim/kafkasim/internal/large"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// BenchmarkDay is a run of the day of the Netflix talk, once its prices are bought: with ten times the
// load or the partitions, for a week, with an autoscaler that looks every 15 s and leaves all as it
// is, and with some 200 rebalances.
func BenchmarkDay(b *testing.B) {
	scaler := scenario.Override{Path: "consumers.readers.autoscaler", Value: "{kind: keda, lag_threshold: 10000000, min: 500, max: 501}"}
	for _, c := range []struct {
		name                 string
		times                float64
		partitions, restarts int
		changes              []scenario.Override
	}{
		{"reference", 1, 1000, 0, nil},
		{"load=10", 10, 1000, 0, nil},
		{"partitions=10000", 1, 10_000, 0, nil},
		{"week", 1, 1000, 0, []scenario.Override{{Path: "duration", Value: "168 h"}}},
		{"autoscaler", 1, 1000, 0, []scenario.Override{scaler}},
		{"rebalances=200", 1, 1000, 67, nil},
		{"rebalances=200,eager", 1, 1000, 67, []scenario.Override{{Path: "consumers.readers.protocol", Value: "eager"}}},
		{"rebalances=200,autoscaler", 1, 1000, 67, []scenario.Override{scaler}},
	} {
		b.Run(c.name, func(b *testing.B) {
			spec, problems := scenarios.Parse("day.yaml", []byte(large.Day(c.times, c.partitions, c.restarts)), c.changes)
			if len(problems) > 0 {
				b.Fatal(problems)
			}
			spec.Faults = spec.Faults[3:]
			r := New(spec).NewRunner(impact.NewMarket(spec, impact.Options{Incidents: 12, Workers: 2}))
			for number := range 2 { // which buys the prices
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
		})
	}
}
