package study_test

import (
	"cmp"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

const (
	pass, fail           = result.Pass, result.Fail
	inconclusive, noData = result.Inconclusive, result.NoData
)

// withoutCause skips the explanation of a result.
var withoutCause = study.Steps{study.Cause: true}

func runWith(t *testing.T, path string, o study.Options, flags ...string) *result.Set {
	t.Helper()
	spec, err := kafkasim.Load(path, flags...)
	if err != nil {
		t.Fatal(err)
	}
	o.Skip[study.Windows] = study.IsModelFixed(o.Model.Plane) && o.Effort != budget.Thorough // as in kafkasim run
	o.Skip[study.Replay] = true
	r, err := study.Run(t.Context(), spec, o)
	if err != nil {
		t.Fatal(err)
	}
	return r.Set
}

func verdictCase(name string) string { return filepath.Join("testdata", "verdicts", name+".yaml") }

func wantVerdicts(t *testing.T, set *result.Set, want result.Verdict) {
	t.Helper()
	if len(set.Objectives) == 0 {
		t.Fatal("the result has no objectives")
	}
	for i := range set.Objectives {
		if o := &set.Objectives[i]; o.Verdict != want {
			t.Errorf("%s: %s (%v, %s), want %s; after the end: %+v",
				o.Expression, o.Verdict, o.Observed, o.Words, want, set.Continuation)
		}
	}
}

func TestSlightOverloadFails(t *testing.T) {
	t.Parallel()
	o := study.Options{Skip: withoutCause}
	wantVerdicts(t, runWith(t, verdictCase("slight-overload"), o), fail)
	wantVerdicts(t, runWith(t, verdictCase("slight-overload"), o, "consumers.g.processing=99 ms"), pass)
}

func TestDelaysOfRejectedRecordsDoNotPass(t *testing.T) {
	t.Parallel()
	wantVerdicts(t, runWith(t, verdictCase("all-records-rejected"), study.Options{Skip: withoutCause}), inconclusive)
}

func TestWhatIsOpenAtTheEndDoesNotPass(t *testing.T) {
	t.Parallel()
	const stall, lag, crash = "stall-never-ends", "lag-grows-forever", "consumers-never-return"
	const evacuated = "evacuated-without-consumers"
	const onlyStall, generousLag = "objectives=[max(produce.stall) < 20 min]", "objectives=[max(lag.time) < 10 h]"
	const noSkips, noRepeats = "objectives=[mean(records.lost.skipped) < 10]", "objectives=[mean(records.duplicated.consumed) < 10]"
	const earliest = "consumers.billing.config.auto.offset.reset=earliest"
	stopFor := func(duration string) string {
		return "faults=[{at: 15 s, kind: consumer_stop, target: members of billing, duration: " + duration + "}]"
	}
	// The group of lag-grows-forever handles 16.7 records/s. These days end at their peak.
	day := func(peak int) string {
		return fmt.Sprintf("producers.shop.rate={shape: diurnal, peak: %d/s, peak_to_trough: 5, period: 2 min}", peak)
	}
	schedule := func(at string) string {
		return "consumers.billing.autoscaler={kind: schedule, steps: [{at: 0 h, members: 2}, {at: " + at +
			", members: 6}]}"
	}
	steps := func(first, at, second string) string {
		return fmt.Sprintf("producers.shop.rate={shape: steps, steps: [{at: 0 s, rate: %s}, {at: %s, rate: %s}]}",
			first, at, second)
	}
	for _, c := range []struct {
		name, file string
		want       result.Verdict
		flags      []string
	}{
		{"writes are blocked", stall, fail, nil},
		{"the producer gives up", stall, fail, []string{onlyStall, "producers.shop.config.retries=1"}},
		{"the broker returns late", stall, inconclusive, []string{onlyStall, "faults.0.duration=4 min"}},
		{"the broker returns in the drain", stall, pass, []string{onlyStall, "faults.0.duration=55 s"}},
		{"the cluster works on", stall, pass, []string{onlyStall, "topics.orders.replication_factor=3"}},
		{
			"a quota is too low",
			stall,
			fail,
			[]string{
				"faults=[]",
				"producers.shop.config.producer_byte_rate=5000",
				"objectives=[max(produce.latency) < 100 s]",
			},
		},
		{"no consumer returns", crash, fail, nil},
		{"a deposed leader goes on losing records", "deposed-leader-at-the-end", inconclusive, nil},
		{"an overloaded group will skip records", lag, inconclusive, []string{noSkips}},
		{"it will reset to the start", lag, pass, []string{noSkips, earliest}},
		{"offsets expire after the end", crash, inconclusive, []string{noSkips, stopFor("8 d"), day(20)}},
		{"the log is then read again", crash, inconclusive, []string{noRepeats, stopFor("8 d"), day(20), earliest}},
		{"that lowers the nines", crash, inconclusive, []string{"objectives=[durability.end_to_end > 99 %]", stopFor("8 d"), day(20)}},
		{"the group returns in time", crash, pass, []string{noSkips, stopFor("1 h"), day(20)}},
		{"no consumer returns before the traffic stops", crash, fail, []string{steps("20/s", "1 h", "0/s")}},
		{
			"consumers get no records",
			crash,
			fail,
			[]string{
				"faults=[{at: 15 s, kind: broker_crash, target: broker 1}]",
				"topics.orders.replication_factor=2",
				"producers.shop.config.acks=1",
			},
		},
		{"writes fail from late in a day", stall, fail, []string{day(20), "objectives=[produce.success > 99 %]"}},
		{
			"most partitions stay available",
			stall,
			pass,
			[]string{"topics.orders.replication_factor=1", "objectives=[produce.availability > 50 %]"},
		},
		{
			"a burst crosses the end",
			lag,
			inconclusive,
			[]string{
				"producers.shop.rate={shape: constant, rate: 5/s, bursts: [{at: 55 s, factor: 10, rise: 1 s, " +
					"hold: 3 min, decay: 1 s}]}",
			},
		},
		{
			"a backlog ages while it drains",
			lag,
			inconclusive,
			[]string{steps("600/s", "50 s", "2/s"), "objectives=[max(lag.time) < 20 min]"},
		},
		{
			"retention hides an overload",
			lag,
			fail,
			[]string{
				generousLag,
				"consumers.billing.processing=500 ms",
				"topics.orders.config={retention.ms: 30000, segment.ms: 10000}",
				"cluster.config={log.retention.check.interval.ms: 5000}",
			},
		},
		{
			"a slowdown begins at night",
			lag,
			fail,
			[]string{
				generousLag,
				"producers.shop.rate={shape: diurnal, peak: 15/s, peak_to_trough: 10}",
				"faults=[{at: 50 s, kind: slow_downstream, target: members of billing, factor: 3}]",
			},
		},
		{
			"another consumer takes over late",
			crash,
			pass,
			[]string{"faults.0.at=50 s", "faults.0.target=member 1 of billing"},
		},
		{"the producer leaves its consumers", evacuated, fail, nil},
		{"the producer leaves only a mirror", evacuated, pass, []string{"consumers.billing.cluster=west"}},
		{
			"the consumers follow the producer",
			evacuated,
			pass,
			[]string{
				"faults=[{at: 30 s, kind: evacuation, target: cluster east, to: cluster west}, " +
					"{at: 40 s, kind: group_switch, target: members of billing}]",
			},
		},
		{
			"the producer stays on a standby without consumers",
			evacuated,
			fail,
			[]string{
				"producers.shop.standby={topic: orders, after: 5 s}",
				"faults=[{at: 15 s, kind: broker_crash, cluster: east, target: broker 1}]",
			},
		},
		{"the group is too slow", lag, fail, nil},
		{"a schedule scales up later", lag, pass, []string{generousLag, schedule("9 h")}},
		{"a schedule scales up too late", lag, fail, []string{generousLag, schedule("23 h")}},
		{"the limit is far away", lag, fail, []string{generousLag}},
		{"the group is busy", lag, pass, []string{"consumers.billing.processing=85 ms"}},
		{"only the peak is too high", lag, pass, []string{generousLag, day(22)}},
		{"the whole day is too high", lag, fail, []string{generousLag, day(36)}},
		{
			"a burst drains",
			lag,
			pass,
			[]string{generousLag, steps("100/s", "40 s", "10/s")},
		},
	} {
		for _, model := range []string{modelname.Batch, modelname.Flow} {
			t.Run(c.name+"/"+model, func(t *testing.T) {
				t.Parallel()
				flags := append([]string{"runs=6"}, c.flags...)
				wantVerdicts(
					t,
					runWith(
						t,
						verdictCase(c.file),
						study.Options{Model: models.Options{Plane: model}, Skip: withoutCause},
						flags...),
					c.want,
				)
			})
		}
	}
}

// The producer's queue levels off at about a minute. In a few longer runs, it reaches the delivery timeout of 5 min.
func TestStandingQueueLeavesLossesOpen(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	file := verdictCase("queue-near-timeout")
	options := study.Options{Skip: withoutCause}
	wantVerdicts(t, runWith(t, file, options), inconclusive)
	wantVerdicts(t, runWith(t, file, options, "producers.p.config.producer_byte_rate=10000"), pass)
}

func TestBypassedGroupGetsNoSearchForFixes(t *testing.T) {
	t.Parallel()
	c := runWith(t, verdictCase("evacuated-without-consumers"), study.Options{}, "runs=1").Cause
	if c == nil || c.Without != nil || c.NoFix != nil || len(c.Cures) > 0 {
		t.Errorf("got the cause %+v, want one without tests of the group's healthy lag", c)
	}
}

func TestRunsAreAddedOnlyWhileTheyCanDecide(t *testing.T) {
	t.Parallel()
	sarama := []string{
		"producers.shop.client=sarama",
		"producers.shop.client_version=1.45.0",
		"faults=[]",
		"consumers=[{group: g, topics: [orders], members: 1, processing: 1 ms}]",
	}
	python := []string{
		"producers.shop.client=kafka-python",
		"producers.shop.client_version=2.3.3",
		"producers.shop.config.acks=0",
		"faults=[]",
	}
	for _, c := range []struct {
		file  string
		want  result.Verdict
		runs  int
		flags []string
	}{
		{"zero-cannot-pass", pass, 29, nil},
		{"zero-cannot-pass", inconclusive, 20, []string{"runs=20"}},
		// Without an event, the interval ends at 1 − 0.025^(1/n), which is below 5 % from 72 runs.
		{"zero-cannot-pass", pass, 72, []string{"objectives=[P(records.lost.expired > 0) < 5 %]"}},
		{"zero-cannot-pass", inconclusive, 20, []string{"objectives=[P(records.lost.expired > 0) < 0.001 %]"}},
		{"zero-cannot-pass", inconclusive, 20, python},
		{"zero-cannot-pass", pass, 29, append([]string{"objectives=[records.duplicated.consumed == 0]"}, sarama...)},
		{"zero-cannot-pass", inconclusive, 20, append([]string{"objectives=[records.out_of_order == 0]"}, sarama...)},
		{"zero-bound-is-not-used", pass, 20, nil},
		{"proven-without-acks", noData, 20, nil},
		{"proven-without-acks", pass, 20, []string{"objectives=['records.lost.acked{producer=mailer} == 0']"}},
	} {
		t.Run(fmt.Sprint(c.file, c.flags), func(t *testing.T) {
			t.Parallel()
			set := runWith(t, verdictCase(c.file), study.Options{Skip: withoutCause}, c.flags...)
			wantVerdicts(t, set, c.want)
			if set.Replications != c.runs {
				t.Errorf("got %d runs, want %d", set.Replications, c.runs)
			}
		})
	}
}

func fixesOf(set *result.Set) (all []result.Fix) {
	if set.Cause == nil {
		return nil
	}
	for _, c := range set.Cause.WithOthers() {
		all = append(all, c.Cures...)
	}
	return slices.DeleteFunc(all, func(f result.Fix) bool { return f.Effect == nil })
}

// brokenPromises returns the objectives that a fix is said to meet, but that do not pass in a result with its flags.
func brokenPromises(fix *result.Fix, fixed *result.Set) (expressions []string) {
	for i := range fixed.Objectives {
		if o := &fixed.Objectives[i]; slices.Contains(fix.Effect.MetObjectives, o.Expression) && o.Verdict != pass {
			expressions = append(expressions, o.Expression)
		}
	}
	return expressions
}

func TestFixesReportWhatTheirFlagsGive(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	for file, isSolvable := range map[string]bool{
		"fix-still-fails": true, "fix-to-zero-still-loses": false, "lag-grows-forever": true, "stall-never-ends": true,
	} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			all := fixesOf(runWith(t, verdictCase(file), study.Options{}))
			isSolved := false
			for i := range all {
				fix := &all[i]
				e := fix.Effect
				fixed := runWith(t, verdictCase(file), study.Options{Skip: withoutCause}, fix.Overrides...)
				figure := fixed.MeanOrZero(cmp.Or(e.Subject, e.Metric))
				if e.Statistic == "max" {
					figure = fixed.MaxOrZero(cmp.Or(e.Subject, e.Metric))
				}
				const roundingError = 1e-9
				if !(math.Abs(float64(e.ValueAfterFix)-figure) < roundingError) || len(brokenPromises(fix, fixed)) > 0 {
					t.Errorf("%v: %s, but the flags give %v and %+v",
						fix.Overrides, fix.Improvement, figure, fixed.Objectives)
				}
				isSolved = isSolved || len(e.MetObjectives) > 0
			}
			if len(all) == 0 || isSolved != isSolvable {
				t.Errorf("got the fixes %+v, want one that meets an objective: %t", all, isSolvable)
			}
		})
	}
}
