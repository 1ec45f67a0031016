package flow

import (
	"context"
	"testing"

	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// BenchmarkKeystoneDayScenario measures one run of a 24-hour scenario with 36 clusters, with all incidents
// already sampled.
func BenchmarkKeystoneDayScenario(b *testing.B) {
	e, _ := scenarios.ByName("keystone-day")
	spec, problems := parse.Scenario(e.Name, e.Source, parse.Options{})
	if len(problems) > 0 {
		b.Fatal(problems)
	}
	r := New(spec).NewRunner(impact.NewSampler(spec, impact.Options{SamplesPerIncident: 12, Workers: 2}))
	if _, err := r.Run(context.Background(), 0); err != nil {
		b.Fatal(err)
	}
	b.ReportAllocs()
	for b.Loop() {
		if _, err := r.Run(context.Background(), 0); err != nil {
			b.Fatal(err)
		}
	}
}
