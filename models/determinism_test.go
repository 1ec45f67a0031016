package models_test

import (
	"bytes"
	"fmt"
	"math"
	"runtime"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// resultJSON simulates a scenario and returns its result as JSON.
func resultJSON(t *testing.T, spec *scenario.Spec, workers int) string {
	t.Helper()
	var text bytes.Buffer
	if err := simulate(t, spec, workers).WriteJSON(&text); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// TestResultsAreByteForByteReproducible checks that the same scenario and seed give identical JSON
// for any number of workers and cores, whether the Spec is reused or parsed again.
func TestResultsAreByteForByteReproducible(t *testing.T) {
	names := []string{"unclean-election-elr-off", "leader-crash-acks-1", "consumer-crash-cooperative"}
	for _, name := range effort.Cases(1, names) {
		overrides := []string{"replications=3", "drain=20 s"}
		spec := loadEmbeddedScenario(t, name, overrides...)
		want := resultJSON(t, spec, 1)
		for cores, again := range []*scenario.Spec{spec, loadEmbeddedScenario(t, name, overrides...)} {
			before := runtime.GOMAXPROCS(cores + 1)
			got := resultJSON(t, again, 2)
			runtime.GOMAXPROCS(before)
			if got != want {
				t.Errorf("%s: two workers on %d cores give another result: %s",
					name, cores+1, firstDifference(want, got))
			}
		}
		if other := resultJSON(t, loadEmbeddedScenario(t, name, append(overrides, "seed=2")...), 2); other == want {
			t.Errorf("%s: another seed gives the same result", name)
		}
	}
}

// firstDifference returns the text around the first byte at which a and b differ.
func firstDifference(a, b string) string {
	at := 0
	for at < len(a) && at < len(b) && a[at] == b[at] {
		at++
	}
	window := func(s string) string { return s[max(0, at-80):min(len(s), at+80)] }
	return window(a) + "\nagainst " + window(b)
}

// TestIdleTopicDoesNotAffectOtherTopics adds a topic without load, at different positions and with
// different partition counts. The other topics must generate the same records, and none of their
// metrics may change significantly by more than 1 %. Small changes are expected, because brokers
// handle idle partitions along with the others when leaders change. With about 200 values at 99.99
// % confidence, one test run in 50 could fail by chance.
func TestIdleTopicDoesNotAffectOtherTopics(t *testing.T) {
	effort.Long(t)
	for i, name := range []string{"leader-crash-acks-1", "restart-every-broker"} {
		e, _ := scenarios.ByName(name)
		text := string(e.Source)
		where := [][2]string{{"topics:\n", "topics:\n%s"}, {"\nproducers:\n", "%s\nproducers:\n"}}[i]
		partitions := []int{3, 12}[i]
		idle := fmt.Sprintf("  - {name: idle, partitions: %d, replication_factor: 3}\n", partitions)
		text = strings.Replace(text, where[0], fmt.Sprintf(where[1], idle), 1)
		const runs = "replications=12"
		without := simulate(t, loadEmbeddedScenario(t, name, runs), 2)
		with := simulate(t, mustParse(t, name, []byte(text), runs), 2)
		if n := compareLabelledMetrics(t, name, with, without); n < 30 {
			t.Errorf("%s: %d metrics with a topic's, producer's or group's label to compare, want 30 and more", name, n)
		}
	}
}

// compareLabelledMetrics compares, run by run, every metric that has a topic, producer or group
// label, and returns how many it compared.
func compareLabelledMetrics(t *testing.T, name string, with, without *result.Set) int {
	t.Helper()
	n := 0
	for i := range without.Metrics {
		m := &without.Metrics[i]
		if !strings.Contains(m.Name, "{topic=") && !strings.Contains(m.Name, "{producer=") &&
			!strings.Contains(m.Name, "{group=") {
			continue
		}
		other, ok := with.Metric(m.Name)
		if !ok {
			t.Errorf("%s: no %s", name, m.Name)
			continue
		}
		n++
		for _, c := range m.Samples {
			sumWithout := 0.0
			valuesWith := other.PerRunValues(c.Name)
			var differences []float64
			for r, v := range c.Values {
				if d := valuesWith[r] - v; !math.IsNaN(d) {
					sumWithout += v
					differences = append(differences, d)
				}
			}
			allowed := 0.01 * sumWithout / float64(max(1, len(differences)))
			if strings.HasPrefix(m.Name, "records.generated") {
				allowed = 0
			}
			if d := stats.MeanInterval(differences, 0.9999); !(d.Low <= allowed) || !(d.High >= -allowed) {
				t.Errorf("%s: %s %s differs by %v from %v", name, m.Name, c.Name, d, c.Values)
			}
		}
	}
	return n
}
