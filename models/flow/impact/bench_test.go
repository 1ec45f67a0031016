package impact

import (
	"testing"
	"time"
)

// BenchmarkOutcomes measures how long Sampler.Outcomes takes when the incident's simulations are
// cached.
func BenchmarkOutcomes(b *testing.B) {
	sampler := NewSampler(mustParse(b, lowLoadScenario), Options{SamplesPerIncident: 12, Workers: 1})
	incident := crashIncident(0, 100, time.Hour)
	if _, err := sampler.Outcomes(b.Context(), incident, 0); err != nil {
		b.Fatal(err)
	}
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		if _, err := sampler.Outcomes(b.Context(), incident, i); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkSampling measures the runs of the batch model for an incident that is not cached.
func BenchmarkSampling(b *testing.B) {
	spec := mustParse(b, lowLoadScenario)
	for b.Loop() {
		sampler := NewSampler(spec, Options{SamplesPerIncident: 12, Workers: 1})
		if _, err := sampler.Outcomes(b.Context(), crashIncident(0, 100, time.Hour), 0); err != nil {
			b.Fatal(err)
		}
	}
}
