package tune

import (
	"bytes"
	"errors"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/internal/compare/options"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/study/fixes"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/work"
)

// tuneSmall tunes an hour of a small group. At its peak, the traffic keeps four of its six pods busy.
func tuneSmall(t *testing.T, workers int, sets ...string) *Result {
	t.Helper()
	spec, group := load(t, "small", sets...)
	o := newTestOptions(workers)
	o.Model.Plane = "flow"
	r, err := Search(t.Context(), spec, judge(t, spec, o), group, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func markdownOf(t *testing.T, r *Result) string {
	t.Helper()
	var text strings.Builder
	if err := r.Report().WriteMarkdown(&text); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func TestRecommendationIsCheaperAndHasHeadroom(t *testing.T) {
	t.Parallel()
	r := tuneSmall(t, 1)
	if r.Recommended == nil || *r.Recommended != *r.Tune.Best {
		t.Fatal(markdownOf(t, r))
	}
	var names []string
	for i := range r.Rows {
		names = append(names, r.Rows[i].Name)
	}
	if want := []string{"today", "lag-based", "rate-based", "CPU-based"}; !slices.Equal(names[:4], want) {
		t.Errorf("rows %v, want %v", names, want)
	}

	best := &r.Rows[*r.Recommended]
	if !(best.ConsumerHours > 0 && best.ConsumerHours < r.Rows[0].ConsumerHours) {
		t.Errorf("%v consumer-hours, and today %v", best.ConsumerHours, r.Rows[0].ConsumerHours)
	}
	for _, condition := range []string{"traffic={factor: 1.1}", "seed=7"} {
		spec, _ := load(t, "small", append(slices.Clone(best.Overrides), condition)...)
		o := newTestOptions(1)
		o.Model.Plane = "flow"
		if v := judge(t, spec, o).Objectives[0]; v.Verdict != result.Pass {
			t.Errorf("%v with %s: %s", best.Overrides, condition, v.Words)
		}
	}

	var first, second bytes.Buffer
	err := errors.Join(compare.JSONWriter(r)(&first), compare.JSONWriter(tuneSmall(t, 3))(&second))
	if err != nil || first.String() != second.String() {
		t.Error("the JSON depends on the number of workers")
	}
}

func TestTodayIsKeptIfNothingIsCheaper(t *testing.T) {
	t.Parallel()
	r := tuneSmall(
		t,
		2,
		"producers.api.rate=5/s",
		"consumers.tuned.members=1",
		"consumers.tuned.autoscaler={kind: fixed}",
	)
	if r.Recommended == nil || *r.Recommended != 0 || len(r.Tune.Changes) > 0 {
		t.Error(markdownOf(t, r))
	}
}

// Six consumers can process 60 records per second. With 62, the backlog exceeds the limit only after the run.
func TestNothingIsRecommendedWithoutHeadroom(t *testing.T) {
	t.Parallel()
	effort.Long(t)
	r := tuneSmall(t, 2, "producers.api.rate=56/s", "duration=30 min", "objectives=[max(lag.time) < 10 min]")
	if r.Rows[0].Verdict != "pass" || r.Rows[0].Objection != failsWithMoreTraffic || r.Recommended != nil {
		t.Error(markdownOf(t, r))
	}
}

func TestFlagsAreShownIfAnUnrelatedObjectiveFails(t *testing.T) {
	t.Parallel()
	effort.Long(t)
	r := tuneSmall(t, 2, `objectives=["max(lag.time) < 2 min", "records.generated < 1"]`)
	text := markdownOf(t, r)
	if r.Recommended == nil || *r.Recommended != *r.Tune.Best || !strings.Contains(text, "--set") ||
		!strings.Contains(text, "Tuning tuned does not fix") {
		t.Error(text)
	}
}

func optionWithVerdict(t *testing.T, name string, verdict result.Verdict) options.Option {
	t.Helper()
	spec, _ := load(t, "small")
	met := result.ObjectiveResult{Expression: "rebalances < 1", Metric: "rebalances", Verdict: verdict}
	set := &result.Set{Plane: "flow", Replications: 1, Objectives: []result.ObjectiveResult{met}}
	return options.Option{Name: name, Spec: spec, Set: set}
}

func TestFieldsOfARuledOutSettingAreNotAdvised(t *testing.T) {
	t.Parallel()
	for verdict, want := range map[result.Verdict]bool{result.Pass: true, result.Fail: false} {
		best := optionWithVerdict(t, "lag-based", verdict)
		best.IsPreferred = true
		table := options.NewTable(
			options.Input{Options: []options.Option{optionWithVerdict(t, "today", result.Pass), best}},
		)
		outcome := Outcome{Best: new(1), Object: "ScaledObject", Changes: []Change{{Field: "maxReplicaCount", To: "6"}}}
		if text := markdownOf(t, &Result{table, outcome}); strings.Contains(text, "maxReplicaCount") != want {
			t.Errorf("if the best setting's verdict is %v: %s", verdict, text)
		}
	}
}

func TestUnconfirmedSettingIsNotRecommended(t *testing.T) {
	t.Parallel()
	best := optionWithVerdict(t, "lag-based", result.Inconclusive)
	best.IsPreferred = true
	all := []options.Option{
		optionWithVerdict(t, "today", result.Fail),
		best,
		optionWithVerdict(t, "fixed", result.Pass),
	}
	if table := newTable(options.Input{Options: all}); table.Recommended != nil {
		t.Errorf("row %d is recommended", *table.Recommended)
	}
}

func TestOnlyTheSpreadOfPeaksNeedsRoom(t *testing.T) {
	t.Parallel()
	usages := []float64{0.7, 0.8, 0.9} // Their deviation is 0.1.
	onMean := trial{usual: usages, peaks: make([]float64, 3)}
	onPeak := trial{usual: usages, peaks: usages}
	if onMean.usage() != 0.9 || !(math.Abs(onPeak.usage()-1.4) < 1e-9) { // for rounding
		t.Errorf("the usages are %v and %v", onMean.usage(), onPeak.usage())
	}
}

func TestChecksAvoidASlowBatchModel(t *testing.T) {
	t.Parallel()
	spec, group := load(t, "small", "duration=1 min", "runs=1")
	today := judge(t, spec, newTestOptions(1))
	if got := newSearch(spec, today, group, study.Options{}).checks.Model.Plane; today.Plane != "batch" || got != "" {
		t.Errorf("after quick runs of the %s model, the checks use %q", today.Plane, got)
	}

	charged, account := work.Open(t.Context())
	work.Charge(charged, minBudget)
	today.Work = account
	for isFixed, want := range map[bool]string{false: "flow", true: "batch"} {
		o := study.Options{Model: models.Options{Plane: "batch"}, Skip: study.Steps{study.Windows: isFixed}}
		if got := newSearch(spec, today, group, o).checks.Model.Plane; got != want {
			t.Errorf("if --plane is given: %v, the checks use %q", isFixed, got)
		}
	}
}

func TestTopicsOfOtherGroupsAreUnaffected(t *testing.T) {
	t.Parallel()
	spec, group := load(t, "small")
	spec.Topics = append(spec.Topics, scenario.Topic{Name: "logs"})
	if got := unaffectedTopics(spec, &spec.Groups[spec.GroupIndex(group)]); !slices.Equal(got, []string{"logs"}) {
		t.Errorf("got %v", got)
	}
}

func TestOnlyASmallSavingOfAPassingSettingIsMentioned(t *testing.T) {
	t.Parallel()
	today := &trial{kind: new(kind), hours: 100, usual: []float64{0.5}}
	for _, c := range []struct {
		hours, usage float64
		want         bool
	}{{99, 0.5, true}, {99, 2, false}, {101, 0.5, false}} {
		other := &trial{kind: new(kind), hours: c.hours, usual: []float64{c.usage}}
		s := &search{space: new(space), caution: noCaution(), trials: []*trial{today, other}}
		if s.hasSlightlyCheaper(today) != c.want {
			t.Errorf("%+v", c)
		}
	}
}

func TestTargetOnTheRateHasItsUnit(t *testing.T) {
	t.Parallel()
	spec, group := load(t, "small")
	s := &search{space: newSpace(spec, &spec.Groups[spec.GroupIndex(group)])}
	x := setting{kind: &kind{autoscaler: keda, metric: onRate}, values: [parameterCount]float64{2, 6, 9.9}}
	if got := describeChanges(s.changes(&trial{setting: x})); !strings.Contains(got, "9.9 (records/s per pod)") {
		t.Error(got)
	}
}

func TestCheckNeedsAGroupWithALimitOnItsLag(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ group, objective, want string }{
		{"tuned", "max(lag.time) < 1 min", ""},
		{"tuned", "p99(delivery.latency{topic=carts}) < 1 min", ""},
		{"archive", "p99(delivery.latency{topic=carts}) < 1 min", "no objective limits"},
		{"tuned", "max(lag.time{group=archive}) < 1 min", "no objective limits"},
		{"tuned", "rebalances < 10", "no objective limits"},
		{"tunde", "max(lag.time) < 1 min", "did you mean tuned?"},
		{"billing", "max(lag.time) < 1 min", "archive, tuned"},
	} {
		spec, _ := load(t, "two-topics", `objectives=["`+c.objective+`"]`)
		if err := Check(spec, c.group, "auto"); (err == nil) != (c.want == "") ||
			(err != nil && !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s with %s: %v, want %q", c.group, c.objective, err, c.want)
		}
	}
}

func TestNarrowKeepsOnlyWhatTheGroupAffects(t *testing.T) {
	t.Parallel()
	spec, _ := load(t, "newsletter", "faults.1={at: 1 h, kind: rolling_restart, target: members of ledger}")
	part := narrow(spec, "fulfilment")
	if len(part.Groups) != 1 || len(part.Objectives) != 1 || len(part.Faults) != 1 || part.Faults[0].Target.Group != 0 {
		t.Errorf("%d groups, objectives %v, faults %v", len(part.Groups), part.Objectives, part.Faults)
	}
}

// Each kind must give a valid scenario with the values of its setting, and keep the pods' startup time.
func TestSettingsApplyToEveryFormOfGroup(t *testing.T) {
	t.Parallel()
	const autoscaler = "consumers.tuned.autoscaler"
	for _, c := range [][]string{
		{"imported"},
		{"cpu"},
		{"share"},
		{"share", autoscaler + "={kind: keda, max: 30}"},
		{"one-broker"},
		{"two-topics", autoscaler + ".triggers=[{topic: views, lag_threshold: 900}, {topic: carts}]"},
		{"small", autoscaler + "={kind: target_tracking, metric: cpu, target: 50 %, max: 6, startup: 20 s}"},
		{"small", autoscaler + "={kind: flink, max: 6}"},
		{"small", autoscaler + "={kind: schedule, steps: [{at: 0 h, members: 6}]}"},
	} {
		spec, group := load(t, c[0], c[1:]...)
		s := newSpace(spec, &spec.Groups[spec.GroupIndex(group)])
		kinds := s.autoscaledKinds(s.mostPods(), 60)
		if len(kinds) != 3 {
			t.Errorf("%v: %d kinds", c, len(kinds))
		}

		for _, x := range lists.FlatMap(kinds, startingSettings) {
			changed := fixes.ApplyIfDeployable(spec, s.overrides(x))
			if changed == nil {
				t.Fatalf("%v: %v is invalid", c, s.overrides(x))
			}
			g := &changed.Groups[changed.GroupIndex(group)]
			got := newSpace(changed, g).today.values
			if !x.kind.usesHPA() {
				got[window] = 0
			}
			if got != x.values || g.Startup != s.group.Startup || (g.IsShareGroup() && g.Autoscaler.HasKafkaTrigger()) {
				t.Errorf("%v: %v gives %v, and a startup of %v", c, s.overrides(x), got, g.Startup)
			}
		}
	}
}

func TestImportedScaledObjectGetsOnlyItsChangedFields(t *testing.T) {
	t.Parallel()
	spec, _ := load(t, "imported")
	s := &search{space: newSpace(spec, &spec.Groups[0])}
	x := s.today
	x.values[minimum] = 8
	x.values[target] = 670

	flags := lists.Map(s.overrides(x), scenario.Override.String)
	want := []string{"consumers.tuned.autoscaler.min=8", "consumers.tuned.autoscaler.lag_threshold=670"}
	if !slices.Equal(flags, want) {
		t.Errorf("flags %v, want %v", flags, want)
	}
	got := s.changes(&trial{setting: x})
	if !slices.Equal(got, []Change{{"minReplicaCount", "1", "8", ""}, {"lagThreshold", "50", "670", ""}}) {
		t.Errorf("fields %v", got)
	}
}

func TestScaleDownWindowComesWithTheToleranceThatItNeeds(t *testing.T) {
	t.Parallel()
	spec, group := load(t, "newsletter")
	s := &search{space: newSpace(spec, &spec.Groups[spec.GroupIndex(group)])}
	x := s.today
	x.values[window] = 900

	tried := s.newTrial(x)
	if len(tried.spec.Warnings) > len(spec.Warnings) || !strings.Contains(describeChanges(s.changes(tried)), "0.04") {
		t.Errorf("%v warns: %v", s.flags(tried), tried.spec.Warnings)
	}
}

func TestSparePodIsALastResort(t *testing.T) {
	t.Parallel()
	spec, group := load(t, "newsletter")
	s := newSpace(spec, &spec.Groups[spec.GroupIndex(group)])
	for needed, want := range map[int]float64{20: 24, 25: 25} {
		if got := slices.Max(s.autoscaledKinds(needed, 60)[1].ladders[maximum]); got != want {
			t.Errorf("up to %v pods if %d suffice, want %v", got, needed, want)
		}
	}
}

func TestFewerRebalancesWinOnlyAtNearlyEqualCost(t *testing.T) {
	t.Parallel()
	s := &search{space: new(space), caution: noCaution()}
	passing := func(hours, rebalances float64) *trial {
		return &trial{kind: new(kind), hours: hours, rebalances: rebalances, usual: []float64{0.5}}
	}
	trials := []*trial{passing(100, 500), passing(101, 40), passing(110, 0)}
	if got := s.choose(trials); got != trials[1] {
		t.Errorf("chose %v hours", got.hours)
	}
}

// A group that is fully loaded at the peak is rejected by chance, however low its lag is.
func TestRejectionFarFromTheLimitAffectsOnlyCheapSettingsOfItsKind(t *testing.T) {
	t.Parallel()
	onLag, onRate := new(kind), new(kind)
	tried := func(k *kind, hours, usage float64) *trial {
		return &trial{kind: k, hours: hours, usual: []float64{usage}}
	}
	s := &search{space: new(space), caution: noCaution(), trials: []*trial{
		tried(onLag, 240, 0.3), tried(onLag, 245, 0.2), tried(onLag, 252, 0.5), tried(onLag, 262, 0.1),
		tried(onRate, 265, 0.9), tried(onRate, 280, 0.8), tried(onRate, 300, 0.7), tried(onLag, 333, 0.1),
	}}
	s.trials[1].rebalances = 1

	var order []float64
	for range 4 {
		next := s.choose(s.trials)
		order = append(order, next.hours)
		s.rejects(next, []result.ObjectiveResult{{Verdict: result.Inconclusive}}, isUnconfirmed)
	}
	if want := []float64{240, 252, 265, 300}; !slices.Equal(order, want) {
		t.Errorf("the attempts cost %v hours, want %v", order, want)
	}
}

func TestUnluckyFirstRunDoesNotCountAgainstToday(t *testing.T) {
	t.Parallel()
	spec, group := load(t, "small", "duration=5 min", "producers.api.rate=5/s", "consumers.tuned.members=2")
	o := newTestOptions(1)
	o.Model.Plane = "flow"
	s := newSearch(spec, judge(t, spec, o), group, o)
	s.kinds = []*kind{s.today.kind}

	larger := s.today
	larger.values[minimum] = 3
	tried := s.try(t.Context(), s.today, larger)
	tried[0].hours = 100

	if best := s.confirmBest(t.Context()); best != tried[0] || !tried[1].isConfirmed {
		t.Errorf("the best is %+v; error: %v", best, s.err)
	}
}

func TestSparePodGetsNoWarning(t *testing.T) {
	t.Parallel()
	for pods, want := range map[string]bool{"25": false, "26": true} {
		spec, _ := load(t, "newsletter", "consumers.fulfilment.autoscaler={kind: fixed, min: "+pods+", max: "+pods+"}")
		isTooHigh := func(p scenario.Problem) bool { return p.Kind == diag.AutoscalerMaxTooHigh }
		if slices.ContainsFunc(spec.Warnings, isTooHigh) != want {
			t.Errorf("with %s pods, the warnings are %v", pods, spec.Warnings)
		}
	}
}
