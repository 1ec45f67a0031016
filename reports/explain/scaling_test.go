package explain_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// lagging is an hour in which two groups with autoscalers fall behind, h further than g, at the
// 30th minute.
func lagging(decisions ...result.Decision) *result.Set {
	set := &result.Set{Replications: 1, Header: result.Header{
		Grid:  result.Grid{Step: 10 * time.Minute, Count: 5},
		About: result.About{Duration: time.Hour, Faults: []result.Fault{{At: 28 * time.Minute, Words: "broker crash: broker 1"}, {At: 59 * time.Minute, Words: "broker crash: broker 2"}}},
	}}
	g, h := []float64{0, 1, 2, 3, 4}, []float64{0, 1, 2, 90, 4}
	set.Series = []result.SeriesSummary{{Name: "lag.time{group=g}", Mean: g, Max: g}, {Name: "lag.time{group=h}", Mean: h, Max: h}}
	set.Decisions = append([]result.Decision{{At: time.Minute, Group: "g", From: 1, To: 1, Wanted: 5, Held: "maximum"}}, decisions...)
	return set
}

// ofH is a decision about h at a minute.
func ofH(minute, from, to, wanted int, held string) result.Decision {
	return result.Decision{At: time.Duration(minute) * time.Minute, Group: "h", From: from, To: to, Wanted: wanted, Metric: "lag", Saw: 5000, Held: held}
}

// TestDecisionsAroundTheWorstLag: what is told is about the group that was furthest behind, and
// says what kept it from having the members that it needed.
func TestDecisionsAroundTheWorstLag(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		decisions []result.Decision
		why       string
	}{
		{[]result.Decision{ofH(20, 4, 8, 8, ""), ofH(29, 8, 8, 20, "maximum"), ofH(40, 8, 6, 6, "")}, "more members than it may have"},
		{[]result.Decision{ofH(20, 4, 8, 8, ""), ofH(29, 8, 8, 20, "cool-down"), ofH(40, 8, 6, 6, "")}, "leaves the group alone for its cool-down"},
		{[]result.Decision{ofH(20, 4, 23, 24, "policy"), ofH(25, 23, 23, 30, "tolerance of KEDA's HPA"), ofH(29, 23, 23, 40, "tolerance of KEDA's HPA"), ofH(40, 8, 6, 6, "")}, "The HPA's tolerance, 10 %"},
		{[]result.Decision{ofH(20, 8, 4, 4, ""), ofH(29, 4, 8, 8, ""), ofH(40, 8, 6, 6, "")}, "took members away and added some again soon after"},
		{[]result.Decision{ofH(5, 8, 4, 4, ""), ofH(29, 4, 8, 8, ""), ofH(40, 8, 6, 6, "")}, "had the members that it wanted"},
	} {
		told, found := explain.Scaling(lagging(c.decisions...), nil)
		if !found {
			t.Fatal("nothing is told")
		}
		var text strings.Builder
		if err := explain.Write(&text, &told, 200); err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{
			"The group h was up to 90 s behind, by its time line at 00:30:00.", "  00:28:00  broker crash: broker 1 (fault 1)\n",
			"  00:40:00  it saw a lag of 5,000 records, wanted 6 members and went from 8 to 6\n", c.why, "What may help\n",
		} {
			if !strings.Contains(text.String(), want) {
				t.Errorf("no %q in\n%s", want, text.String())
			}
		}
		if strings.Contains(text.String(), "broker 2") {
			t.Errorf("a fault half an hour later is told of:\n%s", text.String())
		}
	}
	if _, found := explain.Scaling(&result.Set{}, nil); found {
		t.Error("something is told where no group has an autoscaler")
	}
}

// TestADayShortOfItsPartitions: members that KEDA's HPA leaves out are the reason, and not that they
// were added too late.
func TestADayShortOfItsPartitions(t *testing.T) {
	t.Parallel()
	set := lagging(ofH(20, 20, 23, 23, ""), ofH(25, 23, 23, 30, "tolerance of KEDA's HPA"))
	longest := []result.Column{{Name: "max", Values: []float64{90}}}
	set.Metrics = []result.Metric{{Name: "lag.time", Samples: longest}, {Name: "lag.time{group=h}", Samples: longest}}
	spec := &scenario.Spec{
		Topics: []scenario.Topic{{Name: "events", Partitions: 24}},
		Groups: []scenario.Group{{Name: "h", Topics: []int{0}, Members: 23, Autoscaler: &autoscale.Config{Kind: "keda", Max: 24, Parameters: map[string]float64{"tolerance": 0.1}}}},
	}
	const want = "KEDA kept h at 23 members for 24 partitions: the HPA's tolerance of 10 % leaves out the last ones"
	if cause := withoutReplay(t, set, spec, explain.Lag); cause.Why != want {
		t.Errorf("%q, want %q", cause.Why, want)
	}
}
