package render

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// firstLines are what a report says first, as one line.
func firstLines(set *result.Set) string {
	var all []string
	for _, s := range happened(set) {
		all = append(all, s.lead+": "+s.words)
	}
	return strings.Join(all, ". ")
}

// TestADayInWords is what somebody reads who reads no table.
func TestADayInWords(t *testing.T) {
	lag := new(stats.Sketch)
	lag.Add(int64(4*time.Minute), 1)
	for _, c := range []struct {
		plane string
		lost  float64
		want  string
	}{
		{"flow", 0, "Lost: nothing. Consumers: lagged by up to 240 s. Cost: 1,200 hours of consumers"},
		{"flow", 12, "Lost: 12 acknowledged records (1.2 %). Consumers: lagged by up to 240 s. Cost: 1,200 hours of consumers. " +
			"Why: unknown: this result has no analysis of its cause"},
		{"batch", 0, "Lost: nothing. Consumers: lagged by up to 240 s"},
	} {
		b := result.NewBuilder(result.Header{Plane: c.plane, Origin: result.Simulated, Guarantees: []result.Guarantee{
			{Kind: "copies", Subjects: []string{"web → clicks", "web → views"}, Level: 1, Settings: []string{"acks=1"}},
			{Kind: "copies", Subjects: []string{"shop → orders"}, Level: 2, Settings: []string{"acks=all", "min.insync.replicas=2"}},
		}})
		seen := func(name string, v float64) result.Observation {
			return result.Observation{Name: name, Observed: true, Value: v}
		}
		observations := []result.Observation{seen("consumers.time", 1200*3600), {Name: "lag.time", Observed: true, Distribution: lag}}
		ends := map[string]float64{"records.generated": 1000, "records.delivered": 1000 - c.lost, "records.lost.acked": c.lost}
		for _, name := range result.LedgerNames() {
			observations = append(observations, seen(name, ends[name]))
		}
		if err := b.Add(result.Replication{Observations: observations}); err != nil {
			t.Fatal(err)
		}
		if got := firstLines(b.Set()); got != c.want {
			t.Errorf("%s with %g lost:\ngot  %s\nwant %s", c.plane, c.lost, got, c.want)
		}
	}
}

// TestLossesOfARun: what is said of each run stands behind the records.
func TestLossesOfARun(t *testing.T) {
	for what, want := range map[string]string{
		"acknowledged records":                 "acknowledged records a run",
		"records that a group never processed": "records a run that a group never processed",
	} {
		if got := aRunOf(&result.Set{Replications: 12}, what); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// What was simulated may not be what the reader's files mean: that is the first thing to know, and
// is said once.
func TestADoubtComesFirst(t *testing.T) {
	t.Parallel()
	const doubt, other = "ack in producer.properties is no setting of Kafka", "one controller is no quorum"
	b := result.NewBuilder(result.Header{Origin: result.Simulated, About: result.About{Duration: time.Minute, Doubts: []string{doubt}}})
	b.WarnOf([]string{doubt, other})
	var observations []result.Observation
	for _, name := range result.LedgerNames() {
		observations = append(observations, result.Observation{Name: name, Observed: true})
	}
	if err := b.Add(result.Replication{Observations: observations}); err != nil {
		t.Fatal(err)
	}
	set := b.Set()
	if got := firstLines(set); !strings.HasPrefix(got, "Warning: "+doubt) {
		t.Errorf("it begins with %q", got)
	}
	var out strings.Builder
	if err := Terminal(&out, set, TerminalOptions{}); err != nil {
		t.Fatal(err)
	}
	if strings.Count(out.String(), doubt) != 1 || strings.Count(out.String(), other) != 1 {
		t.Errorf("each stands there once:\n%s", out.String())
	}
}

func TestTryFlagStaysOnOneLine(t *testing.T) {
	t.Parallel()
	const setting = "consumers.billing.autoscaler.ensure_even_distribution_of_partitions=true"
	set := &result.Set{Replications: 1, Cause: &result.Cause{Cures: []result.Cure{{Setting: "even distribution", Set: []string{setting}}}}}
	p := page{set: set, width: 60}
	p.happened()
	if got := p.out.String(); !strings.Contains(got, " --set "+setting+"\n") {
		t.Errorf("the flag is split:\n%s", got)
	}
}
