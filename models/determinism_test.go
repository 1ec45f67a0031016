package models_test

import (
	"bytes"
	"fmt"
	"math"
	"runtime"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// written is the JSON of a run of a scenario.
func written(t *testing.T, spec *scenario.Spec, workers int) string {
	t.Helper()
	var text bytes.Buffer
	if err := simulate(t, spec, workers).WriteJSON(&text); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// TestSameBytes: the same specification and seed give the same result, to the
// byte, however the replications are spread over cores and however often: of the same
// parse, and of another.
func TestSameBytes(t *testing.T) {
	names := []string{"unclean-election-elr-off", "leader-crash-acks-1", "consumer-crash-cooperative"}
	for _, name := range names[:effort.Choose(1, 2, 3)] {
		sets := []string{"replications=3", "drain=20 s"}
		spec := embedded(t, name, sets...)
		want := written(t, spec, 1)
		for cores, again := range []*scenario.Spec{spec, embedded(t, name, sets...)} {
			before := runtime.GOMAXPROCS(cores + 1)
			got := written(t, again, 2)
			runtime.GOMAXPROCS(before)
			if got != want {
				t.Errorf("%s: two workers on %d cores give another result: %s", name, cores+1, firstDifference(want, got))
			}
		}
		if other := written(t, embedded(t, name, append(sets, "seed=2")...), 2); other == want {
			t.Errorf("%s: another seed gives the same result", name)
		}
	}
}

// firstDifference shows where two texts part.
func firstDifference(a, b string) string {
	at := 0
	for at < len(a) && at < len(b) && a[at] == b[at] {
		at++
	}
	window := func(s string) string { return s[max(0, at-80):min(len(s), at+80)] }
	return window(a) + "\nagainst " + window(b)
}

// TestIdleTopic: a topic without load leaves the others alone, however many partitions it has
// and wherever the file names it. Their records come at the same times, and no number of
// theirs moves by more than 1 %, as far as the differences between equal runs tell. It may
// move a little: brokers take an idle partition with the others when their leaders change. Of
// some 200 numbers one in 50 tests would be refused by chance at 99.99 %.
func TestIdleTopic(t *testing.T) {
	effort.Slow(t)
	for i, name := range []string{"leader-crash-acks-1", "restart-every-broker"}[:effort.Choose(1, 1, 2)] {
		e, _ := scenarios.ByName(name)
		text := string(e.Source)
		where, partitions := [][2]string{{"topics:\n", "topics:\n%s"}, {"\nproducers:\n", "%s\nproducers:\n"}}[i], []int{3, 12}[i]
		idle := fmt.Sprintf("  - {name: idle, partitions: %d, replication_factor: 3}\n", partitions)
		text = strings.Replace(text, where[0], fmt.Sprintf(where[1], idle), 1)
		const runs = "replications=12"
		without, with := simulate(t, embedded(t, name, runs), 2), simulate(t, parsed(t, name, []byte(text), runs), 2)
		if n := compareLabelled(t, name, with, without); n < 30 {
			t.Errorf("%s: %d metrics with a topic's, producer's or group's label to compare, want 30 and more", name, n)
		}
	}
}

// compareLabelled compares every metric of one topic, producer or group that both have, run by
// run, and returns how many there were.
func compareLabelled(t *testing.T, name string, with, without *result.Set) int {
	t.Helper()
	n := 0
	for i := range without.Metrics {
		m := &without.Metrics[i]
		if !strings.Contains(m.Name, "{topic=") && !strings.Contains(m.Name, "{producer=") && !strings.Contains(m.Name, "{group=") {
			continue
		}
		other, ok := with.Metric(m.Name)
		if !ok {
			t.Errorf("%s: no %s", name, m.Name)
			continue
		}
		n++
		for _, c := range m.Samples {
			was, is := 0.0, other.Column(c.Name)
			var differences []float64
			for r, v := range c.Values {
				if d := is[r] - v; !math.IsNaN(d) {
					was += v
					differences = append(differences, d)
				}
			}
			allowed := 0.01 * was / float64(max(1, len(differences)))
			if strings.HasPrefix(m.Name, "records.generated") {
				allowed = 0
			}
			if d := stats.MeanInterval(differences, 0.9999); d.Low > allowed || d.High < -allowed {
				t.Errorf("%s: %s %s differs by %v from %v", name, m.Name, c.Name, d, c.Values)
			}
		}
	}
	return n
}
