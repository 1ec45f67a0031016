package plan

import (
	"math"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestCopiesAreChosen by what must hold: a broker whose data is gone 0.11 times a year and copied back within a
// day loses a record that is kept for three days with 0.11 × 3/365 from one copy, and with 2 × 0.11 × 0.11/365 ×
// 3/365 from two.
func TestCopiesAreChosen(t *testing.T) {
	t.Parallel()
	nines := func(n float64) []scenario.Objective {
		return []scenario.Objective{{Metric: "durability.acked.nines", Op: scenario.OpGreaterEqual, Value: n}}
	}
	for _, c := range []struct {
		survives State
		must     []scenario.Objective
		want     float64
		why      string
	}{
		{ZoneLost, nil, 3, "with a zone lost"},
		{ZoneLost, nines(4), 3, "with a zone lost"},
		{Whole, nil, 3, "as usual"},
		{Whole, nines(3), 1, "factor 1, which keeps 3.0 nines"},
		{Whole, nines(5), 2, "1 would keep 3.0"},
		{Whole, []scenario.Objective{{Metric: "durability.acked", Op: scenario.OpGreater, Value: 0.99999}}, 2, "factor 2"},
		{BrokerLost, nines(12), 4, "3 would keep"},
	} {
		d := asked()
		d.Survives = c.survives
		if why := d.ChooseCopies(c.must); d.Copies != c.want || !strings.Contains(why, c.why) {
			t.Errorf("%v, %v: %g copies (%s), want %g", c.survives, c.must, d.Copies, why, c.want)
		}
	}
	d := asked()
	d.Copies = 2
	lost := scenario.DataLossesPerYear(scenario.AWSNVMe)
	if got, want := d.nines(), -math.Log10(2*lost*lost/365*3/365); math.Abs(got-want) > 1e-9 {
		t.Errorf("two copies keep %g nines, want %g", got, want)
	}
}
