package batch

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// TestTimeSeriesAgreeWithRecordTotals checks the time series of a run in which a broker is down
// from 15 s to 30 s. At every data point, each partition has one leader or none. The record rates
// integrate to the run's totals, apart from the last time step. The dead broker leads no partitions
// and receives no traffic.
func TestTimeSeriesAgreeWithRecordTotals(t *testing.T) {
	t.Parallel()
	e, found := scenarios.ByName("leader-crash-acks-1")
	if !found {
		t.Fatal("there is no such scenario")
	}
	spec, problems := parse.Scenario(e.Name, e.Source, parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	model, err := New(spec)
	if err != nil {
		t.Fatal(err)
	}
	r, err := model.NewRunner().Run(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	line := func(name string) []float64 {
		for _, s := range r.Series {
			if s.Name == name {
				return s.Values
			}
		}
		t.Fatalf("there is no series %s", name)
		return nil
	}
	step := model.TimeSeriesGrid().Step
	for _, name := range []string{"records.generated", "records.acked", "records.delivered"} {
		total := 0.0
		for _, v := range line(name) {
			if !math.IsNaN(v) {
				total += v * step.Seconds()
			}
		}
		// The run ends in the middle of a time step, whose records are in no data point. Allow one
		// step at 1,000 records/s, plus 50 % for random variation (9 standard deviations).
		last := 1.5 * 1000 * step.Seconds()
		if want := metricValue(t, r, name); !(total <= want+0.5 && total >= want-last) {
			t.Errorf("the time line of %s sums up to %v, the ledger has %v", name, total, want)
		}
	}
	leaders := [][]float64{line("leaders{broker=1}"), line("leaders{broker=2}"), line("leaders{broker=3}")}
	in := line("network.in{broker=1}")
	if !math.IsNaN(in[0]) || !(in[1] > 0) {
		t.Errorf("bytes at the first points: %v", in[:2])
	}
	isBrokerDown := func(i int) bool {
		at := time.Duration(i) * step
		return at > 15*time.Second+step && at < 30*time.Second
	}
	for i, leaderless := range line("leaderless") {
		if math.IsNaN(leaderless) {
			continue
		}
		if sum := leaders[0][i] + leaders[1][i] + leaders[2][i] + leaderless; sum != 12 {
			t.Fatalf("at point %d %v of 12 partitions have a leader or none", i, sum)
		}
		if isBrokerDown(i) && (leaders[0][i] != 0 || in[i] != 0) {
			t.Fatalf("the dead broker leads %v partitions and receives %v bytes/s at point %d", leaders[0][i], in[i], i)
		}
	}
}

func metricValue(t *testing.T, r result.Replication, name string) float64 {
	t.Helper()
	return runResult{t, r}.metricValue(name)
}
