package models_test

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
)

// TestCasesOfSilentLeaders: measured with franz-go, and the same for Java by its source: after a
// cut of 35 s writes go on with the next SYN of a new connection. A leader frozen for 65 s
// costs a Java client its request timeout of 30 s, and not another broker's silence besides.
func TestCasesOfSilentLeaders(t *testing.T) {
	for _, c := range []struct {
		name      string
		low, high float64
	}{
		{"leader-cut-from-clients-35s", 35.1, 35.4},
		{"leader-frozen-65s-java", 30, 30.2},
	} {
		set, err := models.Simulate(t.Context(), caseOf(t, c.name), models.Options{})
		if err != nil {
			t.Fatal(err)
		}
		stalls := valuesOf(t, set, "produce.stall")
		if least, most := slices.Min(stalls), slices.Max(stalls); least < c.low || most > c.high {
			t.Errorf("%s: stalls of %.2f to %.2f s, want %g to %g", c.name, least, most, c.low, c.high)
		}
	}
}

// TestADayOfASilentLeader: readers are as far behind when its clients have given up waiting. What
// has come meanwhile they have done in 1.5 s, of which a day must see the beginning.
func TestADayOfASilentLeader(t *testing.T) {
	effort.Slow(t)
	for _, plane := range []string{"batch", "flow"} {
		set, err := models.Simulate(t.Context(), caseOf(t, "leader-frozen-65s-java", "consumers.r.processing.time=1 ms", "replications=6"), models.Options{Plane: plane})
		if err != nil {
			t.Fatal(err)
		}
		for i, lag := range valuesOf(t, set, "lag.time") {
			if lag < 27 || lag > 31 {
				t.Errorf("%s, replication %d: readers were up to %.1f s behind, want 30", plane, i+1, lag)
			}
		}
	}
}
