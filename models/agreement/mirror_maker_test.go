package agreement_test

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/flow/impact"
)

// The worker's session ends up to one heartbeat (3 s) early, and a rebalance takes up to 5 s. The lag
// includes the second since the last stored position.
func TestModelsRestartTasksOfLostMirrorMakerWorker(t *testing.T) {
	workers := func(count, delay string) []string {
		return []string{
			"members: 1, processing: 0.05 ms",
			"members: " + count + ", processing: 0.05 ms, framework: connect, " +
				"config: {offset.flush.interval.ms: 1000, scheduled.rebalance.max.delay.ms: " + delay + "}",
			"duration: 200 s", "duration: 120 s", "drain: 130 s", "drain: 10 s", "100/s", "20/s",
		}
	}
	lag := func(seconds float64) figureRanges {
		return figureRanges{
			"lag.time{group=mm2}":      {seconds - 3, seconds + 5 + 1},
			"records.in_flight_at_end": around(0, 0),
			lostOnPath:                 around(0, 0),
		}
	}
	const crash, stop = "{at: 20 s, kind: consumer_crash, target: ", "{at: 20 s, kind: consumer_stop, target: "
	readerInWest := []string{"ledger, cluster: east", "ledger, cluster: west"}
	cache := new(impact.Cache)
	for _, c := range []standbyCase{
		{"only worker", crash + "member 1 of mm2, duration: 1 s}", workers("1", "70000"), lag(10)},
		{"short delay", crash + "member 1 of mm2}", workers("2", "8000"), lag(18)},
		{"no delay", crash + "member 1 of mm2}", workers("2", "0"), lag(10)},
		{"worker returns", crash + "member 1 of mm2, duration: 1 s}", workers("2", "70000"), lag(80)},
		{"worker stops", stop + "member 1 of mm2, duration: 1 s}", workers("2", "70000"), lag(70)},
		{"all workers restart", crash + "members of mm2, duration: 1 s}", workers("2", "70000"), lag(10)},
		{"all workers stop", stop + "members of mm2, duration: 30 s}", workers("2", "70000"), lag(30)},
		{
			"all workers stay down",
			crash + "members of mm2}",
			workers("2", "8000"),
			figureRanges{"records.in_flight_at_end": around(2000, 20)},
		},
	} {
		c.replacements = slices.Concat(c.replacements, readerInWest)
		t.Run(c.name, func(t *testing.T) { c.check(t, cache) })
	}
}
