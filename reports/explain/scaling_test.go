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

// newLaggingResult returns a one-hour result in which two autoscaled groups, g and h, fall behind.
// Group h has the larger lag, at minute 30.
func newLaggingResult(decisions ...result.Decision) *result.Set {
	set := &result.Set{Replications: 1, Header: result.Header{
		Grid:  result.Grid{Step: 10 * time.Minute, Count: 5},
		About: result.About{Duration: time.Hour, Faults: []result.Fault{{At: 28 * time.Minute, Words: "broker crash: broker 1"}, {At: 59 * time.Minute, Words: "broker crash: broker 2"}}},
	}}
	g, h := []float64{0, 1, 2, 3, 4}, []float64{0, 1, 2, 90, 4}
	set.Series = []result.SeriesSummary{{Name: "lag.time{group=g}", Mean: g, Max: g}, {Name: "lag.time{group=h}", Mean: h, Max: h}}
	set.Decisions = append([]result.Decision{{At: time.Minute, Group: "g", From: 1, To: 1, Wanted: 5, Held: "maximum"}}, decisions...)
	return set
}

// newScalingDecision returns an autoscaler decision at the given minute for the consumer group
// named "h".
func newScalingDecision(minute, from, to, wanted int, limitReason autoscale.LimitReason) result.Decision {
	return result.Decision{At: time.Duration(minute) * time.Minute, Group: "h", From: from, To: to, Wanted: wanted, Metric: "lag", Saw: 5000, Held: limitReason}
}

// The explanation covers the consumer group with the largest lag, and names what kept its
// autoscaler from adding enough members.
func TestExplainScalingListsDecisionsAroundPeakLag(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		decisions []result.Decision
		wantText  string
	}{
		{[]result.Decision{newScalingDecision(20, 4, 8, 8, ""), newScalingDecision(29, 8, 8, 20, "maximum"), newScalingDecision(40, 8, 6, 6, "")}, "more consumers than its maximum allows"},
		{[]result.Decision{newScalingDecision(20, 4, 8, 8, ""), newScalingDecision(29, 8, 8, 20, "cool-down"), newScalingDecision(40, 8, 6, 6, "")}, "does nothing until its cooldown has expired"},
		{[]result.Decision{newScalingDecision(20, 4, 23, 24, "policy"), newScalingDecision(25, 23, 23, 30, "tolerance of KEDA's HPA"), newScalingDecision(29, 23, 23, 40, "tolerance of KEDA's HPA"), newScalingDecision(40, 8, 6, 6, "")}, "its tolerance (10 % by default)"},
		{[]result.Decision{newScalingDecision(20, 8, 4, 4, ""), newScalingDecision(29, 4, 8, 8, ""), newScalingDecision(40, 8, 6, 6, "")}, "scaled down and then up again soon after"},
		{[]result.Decision{newScalingDecision(5, 8, 4, 4, ""), newScalingDecision(29, 4, 8, 8, ""), newScalingDecision(40, 8, 6, 6, "")}, "No limit held the autoscaler back"},
	} {
		explanation, found := explain.AutoscalerDecisions(newLaggingResult(c.decisions...), nil)
		if !found {
			t.Fatal("nothing is told")
		}
		var text strings.Builder
		if err := explain.Write(&text, &explanation, 200); err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{
			"The lag of group h peaked at 90 s at 00:30:00.", "  00:28:00  broker crash: broker 1 (fault 1)\n",
			"  00:40:00  scaled from 8 to 6 members for a lag of 5,000 records\n", c.wantText, "What may help\n",
		} {
			if !strings.Contains(text.String(), want) {
				t.Errorf("no %q in\n%s", want, text.String())
			}
		}
		if strings.Contains(text.String(), "broker 2") {
			t.Errorf("a fault half an hour later is told of:\n%s", text.String())
		}
	}
	if _, found := explain.AutoscalerDecisions(&result.Set{}, nil); found {
		t.Error("something is told where no group has an autoscaler")
	}
}

// If the tolerance of KEDA's HPA keeps a group below its partition count, the lag is blamed on the
// tolerance and not on late scaling.
func TestFlowLagIsBlamedOnHPATolerance(t *testing.T) {
	t.Parallel()
	set := newLaggingResult(newScalingDecision(20, 20, 23, 23, ""), newScalingDecision(25, 23, 23, 30, "tolerance of KEDA's HPA"))
	longest := []result.PerRunValues{{Name: "max", Values: []float64{90}}}
	set.Metrics = []result.Metric{{Name: "lag.time", Samples: longest}, {Name: "lag.time{group=h}", Samples: longest}}
	spec := &scenario.Spec{
		Clusters: make([]scenario.Cluster, 1),
		Topics:   []scenario.Topic{{Name: "events", Partitions: 24}},
		Groups:   []scenario.Group{{Name: "h", Topics: []int{0}, Members: 23, Autoscaler: &autoscale.Config{Kind: "keda", Max: 24, Parameters: map[string]float64{"tolerance": 0.1}}}},
	}
	const want = "KEDA kept h at 23 members for 24 partitions, because the HPA ignores changes within its tolerance of 10 %"
	if cause := diagnoseWithoutReplay(t, set, spec, explain.MetricLag); cause.RootCause != want {
		t.Errorf("%q, want %q", cause.RootCause, want)
	}
}

func TestExplainScalingStatesKEDAsCapAndTheLimit(t *testing.T) {
	t.Parallel()
	capped := newScalingDecision(29, 8, 8, 52, "maximum")
	capped.IsCapped = true
	explanation, _ := explain.AutoscalerDecisions(newLaggingResult(capped, newScalingDecision(40, 8, 6, 1, "stabilization")), nil)
	var text strings.Builder
	if err := explain.Write(&text, &explanation, 200); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"stayed at 8 members. A lag of more than 5,000 records calls for more members, but 8 is the maximum\n",
		"scaled from 8 to 6 members. A lag of 5,000 records calls for 1 member, but the stabilization window applies the highest recent recommendation, which is 6\n",
		"KEDA never reports a lag above partitions × lagThreshold",
	} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("no %q in\n%s", want, text.String())
		}
	}
}
