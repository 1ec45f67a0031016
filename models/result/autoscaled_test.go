package result_test

import (
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestReportIsInTheOrderOfTime: what two groups' autoscalers did stands in one list.
func TestReportIsInTheOrderOfTime(t *testing.T) {
	t.Parallel()
	spec := &scenario.Spec{Groups: []scenario.Group{{Name: "a"}, {Name: "none"}, {Name: "b"}}}
	var a, b autoscale.Record
	a.Add(20*time.Second, 1, autoscale.Decision{Members: 4, Wanted: 9, Held: autoscale.Limited})
	b.Add(10*time.Second, 2, autoscale.Decision{Members: 2, Wanted: 2, Held: autoscale.Within})
	b.Add(20*time.Second, 2, autoscale.Decision{Members: 2, Wanted: 2, Held: autoscale.Within})
	got := result.Decisions(spec, []autoscale.Record{a, nil, b})
	want := []result.Decision{
		{At: 10 * time.Second, Group: "b", From: 2, To: 2, Wanted: 2, Held: "tolerance"},
		{At: 20 * time.Second, Group: "a", From: 1, To: 4, Wanted: 9, Held: "policy"},
	}
	if !slices.Equal(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
}

// TestAGroupShortOfItsPartitions: with 23 members for 24 partitions KEDA asks for 24, which is within
// the tolerance of its HPA. A run warns of it once the HPA cannot remember any more that it wanted more.
func TestAGroupShortOfItsPartitions(t *testing.T) {
	t.Parallel()
	s := autoscale.New(&autoscale.Config{
		Kind: "keda", Max: 24, Interval: 15 * time.Second, Metric: "lag",
		Parameters: map[string]float64{"lag_threshold": 1000, "polling_interval": 30, "tolerance": 0.1},
	}, 0)
	var record autoscale.Record
	for range 4 {
		record.Add(s.Next(), 23, s.Look(&autoscale.View{Members: 23, Ready: 23, Partitions: []autoscale.Offsets{{End: 1e8, Others: 23}}}))
	}
	decisions := result.Decisions(&scenario.Spec{Groups: []scenario.Group{{Name: "g"}}}, []autoscale.Record{record})
	if len(decisions) != 1 || decisions[0].To != 23 || decisions[0].Held != "tolerance of KEDA's HPA" {
		t.Errorf("%+v, want one decision to stay at 23", decisions)
	}
	for end, want := range map[time.Duration]int{4 * time.Minute: 0, 6 * time.Minute: 1} {
		if words := result.Stuck(decisions, end); len(words) != want {
			t.Errorf("after %v it warns: %q, want %d", end, words, want)
		}
	}
}
