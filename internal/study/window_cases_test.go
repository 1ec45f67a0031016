package study_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/check/gate"
	"github.com/kafkasim/kafkasim/internal/compare"
	compareoptions "github.com/kafkasim/kafkasim/internal/compare/options"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

func windowCase(name string) string { return filepath.Join("testdata", "windows", name+".yaml") }

// The flow model passes each of these. The ranges are those of longer runs with --plane batch.
func TestWindowDecidesExplainsAndFixes(t *testing.T) {
	t.Parallel()
	for _, c := range effort.Cases(3, []struct {
		name      string
		low, high float64
	}{
		{"commits-cost-no-cpu", 0.75, 0.9},
		{"known-request-queue-passes", 0.5, 3},
		{"open-batches-fill-the-buffer", 0.5 * 2000 * 86400, 0.6 * 2000 * 86400},
		{"window-over-budget", 83, 390}, // 83 to 98 s in the first minutes, and rising until the window ends
	}) {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			set := runWith(t, windowCase(c.name), study.Options{})
			wantVerdicts(t, set, fail)
			checkAgreesWithItself(t, set)

			o := &set.Objectives[0]
			if set.Plane != modelname.Flow || !(c.low <= o.Observed && o.Observed <= c.high) {
				t.Errorf("the %s model observes %v, want %v to %v", set.Plane, o.Observed, c.low, c.high)
			}
			if shown := set.MaxOrZero(o.Metric); !(shown >= o.Observed) {
				t.Errorf("the report shows at most %v beside the objective's %v", shown, o.Observed)
			}

			steps := nonempty.List(t, fixesOf(set))
			for len(steps) > 1 && steps[1].StepNumber > 1 { // The last step has the flags of all.
				steps = steps[1:]
			}
			fix := steps[0]
			wantVerdicts(t, runWith(t, windowCase(c.name), study.Options{Skip: withoutCause}, fix.Overrides...), pass)
		})
	}
}

// A stateful group needs the flow model, so the peak cannot be simulated.
func TestArithmeticReplacesThePeakWindow(t *testing.T) {
	t.Parallel()
	const state = "state: {size: 1 MB, checkpoint: 1 min}"
	const stateful = "{group: job, topics: [events], members: 2, processing: 0.01 ms, " + state + "}"
	const committing = "{group: workers, topics: [events], members: 120, processing: 0.5 ms, commit: after_each_poll, " +
		"config: {max.poll.records: 1}}, "
	for _, c := range []struct{ name, groups, fix string }{
		{"commits-cost-no-cpu", committing + stateful, "consumers.workers.config.max.poll.records=100"},
		{"known-request-queue-passes", stateful, "producers.app.config.linger.ms=100"},
		{"open-batches-fill-the-buffer", stateful, "producers.app.config.batch.size=16384"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			o := study.Options{Skip: withoutCause, Model: models.Options{Cache: new(models.Cache)}}
			flags := []string{"consumers=[" + c.groups + "]", "duration=20 min"}
			wantVerdicts(t, runWith(t, windowCase(c.name), o, flags...), result.Inconclusive)
			wantVerdicts(t, runWith(t, windowCase(c.name), o, append(flags, c.fix)...), pass)
		})
	}
}

// The queue reaches the limit only after the first seconds.
func TestGrowingQueueAtThePeakDoesNotPass(t *testing.T) {
	t.Parallel()
	set := runWith(t, windowCase("known-request-queue-passes"), study.Options{Skip: withoutCause},
		"objectives=[max(produce.latency) < 2 s]")
	if o := &set.Objectives[0]; o.Verdict == pass {
		t.Errorf("it passes: %+v", o)
	}
}

// A second producer moves the peak of the cluster, or makes it brief.
func TestOtherTrafficDoesNotHideAProblem(t *testing.T) {
	t.Parallel()
	const queuing = "client: librdkafka, record_size: 200 B, keys: {count: 100000}, rate: "
	for _, rates := range [][2]string{
		{"6000/s", "{shape: steps, steps: [{at: 0 s, rate: 100/s}, {at: 3590 s, rate: 200/s}]}"},
		{
			"{shape: steps, steps: [{at: 0 s, rate: 6000/s}, {at: 30 min, rate: 100/s}]}",
			"{shape: steps, steps: [{at: 0 s, rate: 100/s}, {at: 30 min, rate: 9000/s}]}",
		},
	} {
		set := runWith(t, windowCase("known-request-queue-passes"), study.Options{Skip: withoutCause},
			"producers=[{name: app, topic: events, "+queuing+rates[0]+"}, "+
				"{name: other, topic: events, record_size: 200 B, rate: "+rates[1]+"}]")
		wantVerdicts(t, set, result.Inconclusive)
	}
}

func TestWindowStartsWithOldData(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	set := runWith(
		t,
		windowCase("window-skipped-for-old-data"),
		study.Options{Effort: budget.Thorough, Skip: withoutCause},
		"runs=1",
	)
	if w := nonempty.List(t, set.Exact)[0]; w.BatchRuns != 1 || w.Covers != result.CoversStartAndEnd ||
		!w.IsUnfinished {
		t.Errorf("got %+v, skipped for %+v, want a window that ends during the copy", w, w.Skipped)
	}
}

// The window would have the partitions from before the operation, whose open batches fit into the buffer.
func TestOperationBeforeThePeakLeavesItToArithmetic(t *testing.T) {
	t.Parallel()
	set := runWith(t, windowCase("open-batches-fill-the-buffer"), study.Options{Skip: withoutCause},
		"runs=1", "topics.events.partitions=12",
		"producers.app.rate={shape: steps, steps: [{at: 0 s, rate: 10/s}, {at: 12 h, rate: 2000/s}]}",
		"faults=[{at: 1 h, kind: add_partitions, topic: events, partitions: 120}]")

	wantVerdicts(t, set, result.Inconclusive)
	if skip := set.BatchCheck.Peak.Skipped; skip == nil || skip.Kind != result.SkipClusterState {
		t.Errorf("the peak is skipped for %+v, want the state of the cluster", skip)
	}
	if f := nonempty.List(t, set.BatchCheck.Figures)[0]; f.Projection == nil {
		t.Errorf("no drops are calculated: %+v", f)
	}
}

func judgeWith(t *testing.T, path string, flags ...string) gate.ScenarioResult {
	t.Helper()
	spec, err := kafkasim.Load(path, flags...)
	if err != nil {
		t.Fatal(err)
	}
	return gate.ScenarioResult{Spec: spec, Set: runWith(t, path, study.Options{Skip: withoutCause}, flags...)}
}

func TestComparisonsSeeDropsThatOnlyThePeakShows(t *testing.T) {
	t.Parallel()
	const drops = metricname.RecordsLostBuffer
	path := windowCase("open-batches-fill-the-buffer")
	before := judgeWith(t, path, "objectives=[]", "producers.app.config.batch.size=16384")
	after := judgeWith(t, path, "objectives=[]")
	if own := after.Set.WithoutWindows().MeanOrZero(drops); own != 0 {
		t.Fatalf("the flow model drops %v records itself", own)
	}

	options := compare.Options{SignificanceLevel: 0.05, FailOnRegression: true, MetricPatterns: []string{drops}}
	c, err := compare.Compare(compare.Input{Set: before.Set}, compare.Input{Set: after.Set}, options)
	if err != nil || c.RegressionCheck.Verdict != compare.RegressionCheckFail {
		t.Errorf("compare: got %+v, %v, want a regression", c, err)
	}

	report, err := gate.Evaluate(&gate.Input{
		Baseline: &before, Current: after, SignificanceLevel: 0.05, MetricPatterns: []string{drops},
	})
	isFailure := func(f gate.Finding) bool { return f.Severity == gate.SeverityFailure }
	if err != nil || !slices.ContainsFunc(report.Findings, isFailure) {
		t.Errorf("check: got %+v, %v, want a regression", report.Findings, err)
	}

	table := compareoptions.NewTable(compareoptions.Input{Options: []compareoptions.Option{
		{Name: "before", Spec: before.Spec, Set: before.Set}, {Name: "after", Spec: after.Spec, Set: after.Set},
	}})
	want := result.Figure(after.Set.MeanOrZero(drops))
	if got := table.Rows[1].Figures; !(want > 0) || !slices.Contains(got, want) {
		t.Errorf("compare --vary: got %v, want %v drops among them", got, want)
	}
}

// Commits need little of a healthy broker's CPU, and the flow model omits them.
func TestWindowShowsUtilizationOfSlowCPU(t *testing.T) {
	t.Parallel()
	set := runWith(t, windowCase("commits-on-a-slow-cpu"), study.Options{Skip: withoutCause})

	wantVerdicts(t, set, fail)
	if o := &set.Objectives[0]; o.Window == nil || len(o.Window.Spec.Faults) == 0 {
		t.Errorf("the window of the fault has not decided: %+v", o)
	}
}

func TestPassShowsTheFigureOfTheBatchModel(t *testing.T) {
	t.Parallel()
	set := runWith(t, windowCase("commits-cost-no-cpu"), study.Options{Skip: withoutCause},
		"producers.app.rate=4000/s")
	wantVerdicts(t, set, pass)

	o := &set.Objectives[0]
	flow := set.WithoutWindows().MaxOrZero(o.Metric)
	shown := set.MaxOrZero(o.Metric)
	if !(o.Observed > flow) || shown != o.Observed {
		t.Errorf("the objective has %v, the report %v and the flow model %v", o.Observed, shown, flow)
	}
}

// At noon, three replicas each write 100 records of 1 KB per second. The mean rate is 60/s.
func TestCauseOfPeakUtilizationHasThePeakRate(t *testing.T) {
	t.Parallel()
	o := study.Options{Skip: study.Steps{study.Fixes: true}, Model: models.Options{Plane: modelname.Flow}}
	set := runWith(t, flowCase("hours-slower-than-days"), o, "duration=24 h", "runs=2", "faults=[]",
		"producers.shop.rate={shape: diurnal, peak: 100/s, peak_to_trough: 5}", "producers.shop.record_size=1000 B",
		"objectives=[broker.utilization.peak < 0.001 %]")
	if set.Cause == nil || !strings.Contains(set.Cause.Why, "300 KB/s") {
		t.Errorf("got the cause %+v, want 300 KB/s in it", set.Cause)
	}
}

// The flow model gives 8 ms, and longer runs of the batch model 16 to 19 ms.
func TestPeakDecidesALimitBetweenSimilarFigures(t *testing.T) {
	t.Parallel()
	set := runWith(t, windowCase("known-request-queue-passes"), study.Options{Skip: withoutCause},
		"duration=24h", "producers.app.rate=3000/s", "objectives.0=p99(produce.latency) < 12 ms")
	wantVerdicts(t, set, fail)

	if o := &set.Objectives[0]; set.Plane != modelname.Flow || o.Basis != result.ByBatchModel {
		t.Errorf("the %s model ran, and the verdict's basis is %v", set.Plane, o.Basis)
	}
}

func TestWindowShowsARebalancePauseWithoutAnObjectiveOnIt(t *testing.T) {
	t.Parallel()
	spec, err := kafkasim.Load(windowCase("coordinator-is-cut-off"))
	if err != nil {
		t.Fatal(err)
	}
	judged, err := study.Judge(t.Context(), spec, study.Options{Model: models.Options{Plane: modelname.Flow}})
	if err != nil {
		t.Fatal(err)
	}
	set := judged.Set

	const least = 25 / 1.5 // real Kafka's figure, within the factor of verify --suite loaded
	flow := set.WithoutWindows().MaxOrZero(metricname.RebalancePause)
	if shown := set.MaxOrZero(metricname.RebalancePause); !(shown > max(least, flow)) {
		t.Errorf("the report shows a pause of %v s, and the flow model has %v s", shown, flow)
	}
}

func TestGrowthAtThePeakEndsOnlyIfKEDACanAddPods(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	path := windowCase("keda-ends-the-growth")
	wantVerdicts(t, runWith(t, path, study.Options{Skip: withoutCause}), pass)

	capped := runWith(t, path, study.Options{Skip: withoutCause}, "consumers.sender.autoscaler.max=12")
	if o := capped.Objectives[0]; o.Verdict == result.Pass {
		t.Errorf("fully loaded pods without a reserve pass with a lag of %v s", o.Observed)
	}
}

func TestPeakDoesNotFillADiskThatFitsTheDay(t *testing.T) {
	t.Parallel()
	set := runWith(t, windowCase("disk-fits-the-mean-traffic"), study.Options{Skip: withoutCause})
	if o := set.Objectives[0]; o.Verdict != result.Pass || set.BatchCheck == nil {
		t.Errorf("want a pass that the peak confirms, got %v with %g s", o.Verdict, o.Observed)
	}
}
