package batch

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/reports/explain/timeline"
)

// TestEveryLossDuplicateAndStallHasExplanation checks the explanations that package explain
// generates for random scenarios. Each kind of loss or duplicate that a run counts must have an
// explanation, and so must each write stall of a second or more. Nothing else may have one. An
// explanation's steps must be in time order, lie within the run and lead from the record to the
// cause.
func TestEveryLossDuplicateAndStallHasExplanation(t *testing.T) {
	counts := map[string]int{}
	all := func() bool {
		return !slices.ContainsFunc(explain.ExplainableMetrics, func(metric string) bool {
			return countExplanations(counts, metric) == 0
		})
	}
	const first, minSeeds = 1000, 20
	for i, seed := range effort.Seeds(t, effort.Counts{First: first, Long: 400}) {
		if i >= minSeeds && all() && !effort.IsMeasuring() {
			break
		}
		checkExplanationsForSeed(t, uint64(seed), counts)
	}
	t.Logf("%v", counts)
	if !effort.IsMeasuring() && !all() {
		t.Error("a kind of loss came up in no scenario: more of them are needed")
	}
}

// checkExplanationsForSeed checks every explanation of the random scenario generated from seed. It
// tallies the explanations in counts, by metric and category of cause.
func checkExplanationsForSeed(t *testing.T, seed uint64, counts map[string]int) {
	t.Helper()
	text := generateRandomScenario(seed)
	model, err := New(mustParse(t, text))
	if err != nil {
		t.Fatal(err)
	}
	rep, eventLog, err := model.NewRunner().Record(t.Context(), 0)
	if err != nil {
		t.Errorf("seed %d: %v", seed, err)
		return
	}
	for _, metric := range explain.ExplainableMetrics {
		explanation := explainRun(t, eventLog, rep, metric)
		value := runResult{t, rep}.metricObservation(metric).Value
		counted := value > 0 && (metric != "produce.stall" || value >= explain.MinReportedDelay.Seconds())
		if found := explanation != nil; counted != found && metric != "lag.time" { // A lag has no single value.
			t.Errorf("seed %d: the ledger has %s = %g, explained: %v", seed, metric, value, found)
		}
		if explanation != nil {
			counts[metric+": "+explanation.Kind]++
			checkExplanation(t, seed, eventLog, rep, explanation)
		}
	}
}

// explainRun explains a metric of a recorded run, with its timeline. It returns nil if there is nothing to explain.
func explainRun(t *testing.T, log *eventlog.Log, rep result.Replication, metric string) *explain.Explanation {
	t.Helper()
	builder := result.NewBuilder(result.Header{Plane: "batch", About: result.NewAbout(log.Spec)})
	rep.Series = nil
	if err := builder.Add(rep); err != nil {
		t.Fatal(err)
	}
	set := builder.Build()
	subject, found := explain.SubjectOf(log.Spec, set, metric)
	if !found {
		return nil
	}
	e := explain.Explain(log.Spec, set, subject)
	e.AddTimeline(log)
	return e
}

// TestExplanationRegressionSeeds reruns the seeds with which long random testing found bugs.
func TestExplanationRegressionSeeds(t *testing.T) {
	effort.Long(t)
	for _, seed := range []uint64{
		1053, // In this seed, the lost record is the copy in a retry topic.
		1057, // In this seed, a group never processes a record.
		1091, // In this seed, a restarted producer has no metadata, and max.block.ms is 0.
		1313, // In this seed, the explanation has more steps than are shown, and one is the network partition.
		1326, // In this seed, a cooperative franz-go consumer misses a rebalance.
	} {
		checkExplanationsForSeed(t, seed, map[string]int{})
	}
}

// TestExpiredForwardedCopyIsNotReportedAsLoss checks that a forwarded copy that expires is not
// explained as a loss. The consumer reads the source record again, and the run's metrics count only
// the source record.
func TestExpiredForwardedCopyIsNotReportedAsLoss(t *testing.T) {
	t.Parallel()
	text := generateRandomScenario(1210)
	_, rep, s := runWithAndWithoutRecorder(t, mustParse(t, text), 0)
	if !slices.ContainsFunc(s.Records, func(r eventlog.Record) bool {
		return r.Outcome == eventlog.LostExpired && s.Producers[r.Producer].IsForwarder
	}) {
		t.Fatal("no member gives a record up: another scenario is needed")
	}
	if explanation, found := timeline.Of(s, timeline.Query{Metric: "records.lost.expired"}); found {
		t.Errorf("the ledger counts %g, and it is told: %s",
			runResult{t, rep}.metricValue("records.lost.expired"), explanation.Title)
	}
}

// countExplanations returns how many explanations were counted for a metric.
func countExplanations(counts map[string]int, metric string) int {
	n := 0
	for kind, k := range counts {
		if strings.HasPrefix(kind, metric+":") {
			n += k
		}
	}
	return n
}

// checkExplanation checks one explanation against the event log and the result of its simulation
// run.
func checkExplanation(
	t *testing.T,
	seed uint64,
	eventLog *eventlog.Log,
	rep result.Replication,
	x *explain.Explanation,
) {
	t.Helper()
	fail := func(format string, args ...any) {
		t.Helper()
		var text strings.Builder
		text.WriteString(x.Title + "\n" + x.Why + "\n")
		for i := range x.Steps {
			text.WriteString(x.FormatTimestamp(x.Steps[i].At) + "  " + x.Steps[i].Description + "\n")
		}
		t.Errorf("seed %d, %s: "+format+"\n%s",
			append(append([]any{seed, x.Subject.Metric}, args...), text.String())...)
	}
	metric, _ := result.SplitMetricName(x.Subject.Metric)
	if x.Kind == "" || x.Title == "" || x.Why == "" || len(x.Steps) < 2 {
		fail("the story lacks a part")
		return
	}
	last := -prologueDuration
	for i := range x.Steps {
		if at := x.Steps[i].At; at < last || at > eventLog.EndTime {
			fail("step %d is at %s, after %s, in a run that ends at %s", i+1, at, last, eventLog.EndTime)
			return
		}
		last = x.Steps[i].At
	}
	mentions := func(words string) bool {
		for i := range x.Steps {
			if strings.Contains(x.Steps[i].Description, words) {
				return true
			}
		}
		return false
	}
	unclean := runResult{t, rep}.metricValue("elections.unclean")
	switch {
	case metric == "records.lost.acked" && !mentions("acknowledged to the producer"):
		fail("a record that was acknowledged has no acknowledgement")
	case x.Kind == "unclean_election" && unclean == 0:
		fail("it tells of an unclean election, and there was none")
	case (x.Kind == "unreplicated_tail" || x.Kind == "zombie_leader") && !mentions("is elected"):
		fail("nobody is elected")
	case x.Kind == "machine_loss" && !mentions("including this one") && !mentions("this record"):
		fail("no log loses the record")
	case metric == "records.duplicated.consumed" && !mentions("processed again"):
		fail("nothing is processed again")
	}
}
