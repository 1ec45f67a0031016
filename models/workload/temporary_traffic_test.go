package workload_test

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// The parser finds the busiest time without a Curve, so this test also checks that both evaluate each shape alike.
func TestTemporaryTrafficSurroundsBusiestTime(t *testing.T) {
	const length = 2 * time.Hour
	for _, c := range []struct {
		rate, more string
		start      time.Duration
	}{
		{"100/s", "", 0},
		{"100/s", "warmup: 3 h", 3 * time.Hour},
		{"{shape: diurnal, peak: 600/s, peak_to_trough: 6}", "", 11 * time.Hour},
		{
			"{shape: diurnal, peak: 600/s, peak_to_trough: 6, period: 4 h, phase: 30 min, weekend: 2}",
			"",
			21*time.Hour + 30*time.Minute,
		},
		{
			"{shape: steps, steps: [{at: 0 h, rate: 10/s}, {at: 9 h, rate: 50/s}, {at: 15 h, rate: 10/s}]}",
			"",
			9 * time.Hour,
		},
		{
			"{shape: trace, points: [{at: 0 h, rate: 10/s}, {at: 2 h, rate: 10/s}, {at: 6 h, rate: 50/s}, " +
				"{at: 10 h, rate: 10/s}]}",
			"",
			5 * time.Hour,
		},
		{"{shape: trace, points: [{at: 0 h, rate: 10/s}, {at: 24 h, rate: 50/s}]}", "", 22 * time.Hour},
		{"{shape: constant, rate: 100/s, bursts: [{at: 25210 s, factor: 5, hold: 10 s}]}", "", 7 * time.Hour},
		{
			"{shape: constant, rate: 100/s, bursts: [{at: 4 h, factor: 5, rise: 3 h, hold: 1 s, decay: 3 h}]}",
			"",
			6 * time.Hour,
		},
	} {
		curveAt := func(factor float64) *workload.Curve {
			spec, problems := parse.Scenario("",
				[]byte("scenario: s\nduration: 24 h\ncluster: {brokers: 3}\ntopics: [{name: t, partitions: 3, "+
					"replication_factor: 3}]\n"+
					"producers: [{name: p, topic: t, record_size: 1 KB, rate: "+c.rate+"}]\n"+c.more),
				parse.Options{Overrides: []scenario.Override{scenario.Traffic{Factor: factor, For: length}.Override()}})
			if len(problems) > 0 {
				t.Fatal(problems)
			}
			return workload.NewCurve(spec.Producers[0].Rate, spec.Duration)
		}
		const margin = length / 24 // the step of the search
		usual, raised := curveAt(1), curveAt(3)
		for at, want := range map[time.Duration]float64{
			c.start - margin: 1, c.start + margin: 3, c.start + length - margin: 3, c.start + length + margin: 1,
		} {
			if got := raised.Rate(
				sim.Time(at),
			); !(math.Abs(float64(got)-want*float64(usual.Rate(sim.Time(at)))) <= 1e-6) {
				t.Errorf("%s: the rate at %v is %v, want %v times the usual one", c.rate, at, got, want)
			}
		}
		if got := raised.MaxRate(0, raised.End()) / usual.MaxRate(0, usual.End()); !(math.Abs(float64(got)-3) <= 1e-4) {
			t.Errorf("%s: the highest rate grows %v times, want 3", c.rate, got)
		}
	}
}
