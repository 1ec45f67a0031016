package impact

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// wholeCluster is one of nine brokers, of which broker 1 leads 4 partitions and follows in 8.
func wholeCluster(client, keys, fault string, seed int) string {
	placed := make([]string, 36)
	for p := range placed {
		first, turn := p%9, p/9
		placed[p] = fmt.Sprintf("[%d, %d, %d]", first+1, (first+1+turn)%9+1, (first+5+turn)%9+1)
	}
	return fmt.Sprintf(`scenario: whole
duration: 2 min
seed: %d
warmup: 5 s
cluster: {brokers: 9, controllers: 3, racks: 3, hardware: i3en.2xlarge}
topics: [{name: events, replication_factor: 3, assignment: [%s], config: {min.insync.replicas: 2}}]
producers: [{name: w, topic: events, instances: 4, rate: 720/s, record_size: 1 KiB, keys: %s, client: %s, config: {acks: 1}}]
consumers: [{group: r, topics: [events], members: 36, client: %s, processing: {time: 0 ms}}]
faults: [{at: 8 s, target: broker 1, %s}]
`, seed, strings.Join(placed, ", "), keys, client, client, fault)
}

// TestASliceTellsOfAWholeCluster: the prices of a broker's faults, bought with four brokers that
// have a replica, are what 10 runs of a whole cluster with another seed show. Means may differ by
// 5 % of the truth and four standard errors; one comparison in ten thousand would miss that by
// chance, and seeds are fixed.
func TestASliceTellsOfAWholeCluster(t *testing.T) {
	if testing.Short() {
		t.Skip("nine brokers are simulated batch by batch")
	}
	t.Parallel()
	for _, c := range []struct{ client, keys, fault string }{
		{"franz-go", "{count: 10000}", "kind: broker_crash, duration: 25 s"},
		{"java", "{count: 10000}", "kind: broker_pause, duration: 15 s"},
	} {
		t.Run(c.client+" "+c.fault[6:18], func(t *testing.T) {
			t.Parallel()
			truth := wholeOutcomes(t, wholeCluster(c.client, c.keys, c.fault, 99), 10)
			day := parsed(t, wholeCluster(c.client, c.keys, c.fault, 3))
			m := NewMarket(day, Options{Workers: 2})
			incident := Incident{Topic: 0, Faults: day.Faults, Brokers: 1, Rate: unit.Rate(20), Classes: []Class{leads, follows}}
			sold := make([][]Outcome, 2)
			for i := range m.Incidents() {
				outcomes, err := m.Outcomes(t.Context(), incident, i)
				if err != nil {
					t.Fatal(err)
				}
				for k := range sold {
					sold[k] = append(sold[k], outcomes[k])
				}
			}
			for k, class := range []string{"leader hit", "follower hit"} {
				alike(t, class+", no writes (s)", truth[k], sold[k], func(o *Outcome) float64 { return (o.Writes.To - o.Writes.From).Seconds() })
				alike(t, class+", no reads (s)", truth[k], sold[k], meanReader)
				alike(t, class+", no leader (s)", truth[k], sold[k], func(o *Outcome) float64 { return o.Leaderless.Seconds() })
				alike(t, class+", a copy less (s)", truth[k], sold[k], func(o *Outcome) float64 { return o.UnderReplicated.Seconds() })
				alike(t, class+", records lost", truth[k], sold[k], func(o *Outcome) float64 { return o.LostAcked + o.Tail.Mean() })
			}
		})
	}
}

// wholeOutcomes are those of the partitions that broker 1 leads, and of those that it follows.
func wholeOutcomes(t *testing.T, text string, runs int) [2][]Outcome {
	t.Helper()
	spec := parsed(t, text)
	plane, err := batch.New(spec)
	if err != nil {
		t.Fatal(err)
	}
	var outcomes [2][]Outcome
	asIs := &timeline{calm: calm, simulated: []time.Duration{0}, later: make([]time.Duration, 3)}
	runner := plane.NewRunner()
	for i := range runs {
		view, err := runner.View(t.Context(), i)
		if err != nil {
			t.Fatal(err)
		}
		var classes [2][]batch.PartitionView
		for p := range view.Partitions {
			if at := slices.Index(spec.Topics[0].Assignment[p], 1); at >= 0 {
				classes[min(at, 1)] = append(classes[min(at, 1)], view.Partitions[p])
			}
		}
		for k := range classes {
			outcomes[k] = append(outcomes[k], outcomeOf(classes[k], asIs, 0))
		}
	}
	return outcomes
}

// meanReader is for how long a reader waited, on average over them.
func meanReader(o *Outcome) float64 {
	sum := 0.0
	for _, r := range o.Reads[0].Readers {
		sum += (r.To - r.From).Seconds() / float64(len(o.Reads[0].Readers))
	}
	return sum
}

func alike(t *testing.T, what string, truth, sold []Outcome, of func(*Outcome) float64) {
	t.Helper()
	sample := func(outcomes []Outcome) (mean, standardError float64) {
		values := make([]float64, len(outcomes))
		for i := range outcomes {
			values[i] = of(&outcomes[i])
		}
		mean, variance := stat.MeanVariance(values, nil)
		return mean, math.Sqrt(variance / float64(len(values)))
	}
	want, wantError := sample(truth)
	got, gotError := sample(sold)
	if allowed := 0.05*want + 4*math.Hypot(wantError, gotError) + 0.01; math.Abs(got-want) > allowed {
		t.Errorf("%s: %.3g in a slice, %.3g in a whole cluster; %.2g is allowed", what, got, want, allowed)
	} else {
		t.Logf("%s: %.4g in a slice, %.4g in a whole cluster, within %.2g", what, got, want, allowed)
	}
}

// Mean is the expected number of records.
func (t *Tail) Mean() float64 {
	sum, before := 0.0, 0.0
	for i, chance := range t.upTo {
		chance = min(1, chance*t.times)
		sum += (chance - before) * float64(t.records[i])
		before = chance
	}
	return sum
}
