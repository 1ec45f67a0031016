package impact

import (
	"testing"
	"time"
)

// BenchmarkOutcomes is what a day pays for a price that is there.
func BenchmarkOutcomes(b *testing.B) {
	m := NewMarket(parsed(b, quietDay), Options{Incidents: 12, Workers: 1})
	incident := crash(0, 100, time.Hour)
	if _, err := m.Outcomes(b.Context(), incident, 0); err != nil {
		b.Fatal(err)
	}
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		if _, err := m.Outcomes(b.Context(), incident, i); err != nil {
			b.Fatal(err)
		}
	}
}
