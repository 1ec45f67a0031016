package explain_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/reports/explain"
)

func TestShareGroupProblemsAreDiagnosedAndFixed(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	const restart, slow = "faults=[{at: 1 s, kind: consumer_stop, target: members of g, duration: 12 s}]", "consumers.g.processing.time=100 ms"
	for _, c := range []struct {
		metric, cause string
		flags         []string
	}{
		{explain.MetricLag, "stayed locked for 30 s", []string{"faults=[{at: 5 s, kind: consumer_pause, target: member 1 of g}]"}},
		{explain.MetricLag, "no other consumer", []string{"consumers.g.members=1", "faults=[{at: 5 s, kind: consumer_crash, target: member 1 of g, duration: 20 s}]"}},
		{explain.MetricLag, "2 consumers handle only 20/s", []string{slow, "consumers.g.members=2", "consumers.g.config.max.poll.records=20"}},
		{explain.MetricLag, "only 2 of the 8 consumers", []string{slow, restart, "consumers.g.config={max.poll.records: 100, share.partition.max.record.locks: 200}"}},
		{explain.MetricDuplicatedConsumed, "needs 50 s", []string{slow, restart}},
		{"records.lost.skipped", "in 5 deliveries", []string{"consumers.g.processing.failures={share: 2 %, lasts: 10 s}"}},
	} {
		for _, model := range []string{"batch", "flow"} {
			spec, set := simulateTestdataScenario(t, "share-group", model, c.flags...)
			explanation := diagnose(t, set, spec, c.metric)
			if !strings.Contains(explanation.RootCause, c.cause) || len(explanation.Fixes) == 0 {
				t.Errorf("%s model: the cause is %q with %d fixes, want %q", model, explanation.RootCause, len(explanation.Fixes), c.cause)
				continue
			}
			fix := setFlagsOfFix(explanation.Fixes[0])
			_, fixed := simulateTestdataScenario(t, "share-group", model, append(c.flags, fix...)...)
			// The weakest of these fixes halves the lock duration.
			if before, after := maxMetricValue(t, set, c.metric), maxMetricValue(t, fixed, c.metric); !(after < 0.6*before) {
				t.Errorf("%s model: %v changes %s from %v to %v", model, fix, c.metric, before, after)
			}
		}
	}
}

func TestShareGroupIsSuggestedIfPartitionsLimitAGroup(t *testing.T) {
	t.Parallel()
	flags := []string{"consumers.g.protocol=cooperative", "consumers.g.members=1", "consumers.g.processing.time=60 ms"}
	for _, model := range []string{"batch", "flow"} {
		spec, set := simulateTestdataScenario(t, "share-group", model, flags...)
		fixes := diagnose(t, set, spec, explain.MetricLag).Fixes
		i := slices.IndexFunc(fixes, func(f explain.Fix) bool { return strings.Contains(f.Description, "share group") })
		if i < 0 {
			t.Fatalf("%s model: no share group among %v", model, fixes)
		}
		// One consumer needs 144 s for the records of 60 s. A group that keeps up lags by about a poll of 3 s at most.
		_, fixed := simulateTestdataScenario(t, "share-group", model, append(flags, setFlagsOfFix(fixes[i])...)...)
		if lag := maxMetricValue(t, fixed, explain.MetricLag); lag > 3 {
			t.Errorf("%s model: the lag is %v s with %v", model, lag, fixes[i])
		}
	}
}

func TestAcksAllFixKeepsLibrdkafkaFromDroppingRecords(t *testing.T) {
	t.Parallel()
	flags := []string{
		"consumers=[]", "producers.app.client=librdkafka", "producers.app.config={acks: 1, queue.buffering.max.messages: 200}",
		"faults=[{at: 5 s, kind: broker_pause, target: leader of jobs-0, duration: 40 s}]",
	}
	spec, set := simulateTestdataScenario(t, "share-group", "batch", flags...)
	if at := diagnose(t, set, spec, "records.lost.buffer").Cause().At.Seconds(); !(at >= 8.5 && at <= 11.5) { // 200 Poisson arrivals at 40/s take 5 ± 0.35 s.
		t.Errorf("the loss starts at %v s, want about 10 s", at)
	}
	fix := setFlagsOfFix(explain.CommonFixes(spec, "records.lost.acked", nil)[0])
	_, fixed := simulateTestdataScenario(t, "share-group", "batch", append(flags, fix...)...)
	if lost := maxMetricValue(t, fixed, "records.lost.buffer"); lost > 0 || fix[0] != "producers.app.config.acks=all" {
		t.Errorf("%v records are dropped with %v", lost, fix)
	}
}

func TestLateResizeIsNotBlamedForAnOlderBacklog(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	spec, set := simulateTestdataScenario(t, "share-group", "flow", "duration=24h", "replications=1", "topics.jobs.partitions=192",
		"producers.app.rate={shape: diurnal, peak: 600/s, peak_to_trough: 4}", "consumers.g.members=100", "consumers.g.processing.time=200ms",
		"consumers.g.config.max.poll.records=20", "consumers.g.autoscaler={kind: hpa, metric: cpu, target: 70 %, min: 24, max: 200}")
	if cause := diagnose(t, set, spec, explain.MetricLag).RootCause; strings.Contains(cause, "resized") || !strings.Contains(cause, "some consumers get 2 partitions") {
		t.Errorf("the cause is %q", cause)
	}
}
