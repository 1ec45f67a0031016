package windows

import (
	"fmt"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// A pause of 40 s gives a lag of 40 s in both models. A coarse copy leaves up to 4/3 of that possible, which is 53 s,
// and real Kafka 1.3 times as much again, which is 69 s. Without the copy, real Kafka could reach 52 s.
func TestOnlyANearLimitGetsTheFullSize(t *testing.T) {
	t.Parallel()
	cache := new(models.Cache)
	for _, c := range effort.Cases(2, []struct {
		objective string
		isCoarse  bool
		runs      int
		verdict   result.Verdict
	}{
		{"max(lag.time) < 2 min", true, 1, result.Pass},
		{"max(lag.time) < 60 s", false, 1, result.Pass},
		{"max(lag.time) < 75 s", true, 3, result.Pass}, // within a factor of 2
		{"max(lag.time) < 20 s", true, 1, result.Fail},
		{"max(lag.time) < 35 s", false, 1, result.Fail},
		{"mean(lag.time) < 2 min", false, 1, result.Pass},
	}) {
		t.Run(c.objective, func(t *testing.T) {
			t.Parallel()
			spec := parseWith(t, "replications=6", "duration=1 h", "topics.events.partitions=12",
				"producers.app.rate=3000/s", "producers.app.instances=4", "producers.app.keys={count: 10000}",
				"consumers.readers.processing.time=0.01 ms", "consumers.readers.config={session.timeout.ms: 60000}",
				"faults=[{at: 30 min, kind: consumer_pause, target: members of readers, duration: 40 s}]",
				fmt.Sprintf("objectives=[%s]", c.objective))
			options := models.Options{Plane: modelname.Flow, Workers: 1, Cache: cache}
			set, err := models.Simulate(t.Context(), spec, options)
			if err != nil {
				t.Fatal(err)
			}
			set.Exact, set.BatchCheck, err = Compare(t.Context(), spec, set, Options{Model: options})
			if err != nil {
				t.Fatal(err)
			}

			if w := nonempty.List(t, set.Exact)[0]; w.IsCoarse != c.isCoarse || w.BatchRuns != c.runs {
				t.Errorf("got %d runs (coarse: %t), want %d (coarse: %t)", w.BatchRuns, w.IsCoarse, c.runs, c.isCoarse)
			}
			if o := objectives.Verdicts(set, spec)[0]; o.Verdict != c.verdict || o.Caveat != "" {
				t.Errorf("got %+v, want %s without a caveat", o, c.verdict)
			}
		})
	}
}
