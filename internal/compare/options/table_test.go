package options

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/plan"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/sim/lists"
)

const testScenario = `
scenario: s
duration: 24 h
cluster: {brokers: 6, controllers: 3, zones: 3, hardware: {profile: kafka.m7g.xlarge, disk: 1000 GiB}}
topics: [{name: t, partitions: 36, replication_factor: 3, config: {min.insync.replicas: 2, retention.ms: 86400000}}]
producers: [{name: p, topic: t, instances: 6, rate: 10 MB/s, record_size: 1 KB, config: {acks: all}}]
consumers: [{group: g, topics: [t], members: 6, processing: 0.1 ms}]
`

// newOption returns testScenario with overrides. Its result has no figures, but an objective for each verdict.
func newOption(t *testing.T, name string, overrides []string, verdicts ...result.Verdict) Option {
	t.Helper()
	parsed, err := parse.OverrideFlags(overrides)
	spec, problems := parse.Scenario("s.yaml", []byte(testScenario), parse.Options{Overrides: parsed})
	if err != nil || len(problems) > 0 {
		t.Fatal(err, problems)
	}

	set := &result.Set{Plane: "flow", Replications: 1, Guarantees: guarantee.ForScenario(spec)}
	for i, v := range verdicts {
		metric := []string{"records.lost.acked", "rebalances"}[i]
		set.Objectives = append(
			set.Objectives,
			result.ObjectiveResult{Expression: metric + " < 1", Metric: metric, Verdict: v},
		)
	}
	return Option{Name: name, Overrides: overrides, Spec: spec, Set: set}
}

// withRuns gives an option the figures of some runs.
func withRuns(t *testing.T, o Option, runs ...*resulttest.RunBuilder) Option {
	t.Helper()
	verdicts := o.Set.Objectives
	o.Set = resulttest.NewResultSet(t, resulttest.NewExampleHeader(), runs...)
	o.Set.Objectives = verdicts
	return o
}

func tableOf(all ...Option) *Table { return NewTable(Input{Options: all}) }

func summaryOf(table *Table) string {
	v := table.Verdict()
	lines := []string{v.Headline, v.Details}
	for _, l := range table.Summary() {
		lines = append(lines, l.Label+": "+l.Text)
	}
	return strings.Join(lines, "\n")
}

func TestCheapestOptionThatQualifiesIsRecommended(t *testing.T) {
	t.Parallel()
	const pass, fail, unsure = result.Pass, result.Fail, result.Inconclusive
	messages := golden.NewMessages(t)
	today := func(v ...result.Verdict) Option { return newOption(t, "today", nil, v...) }
	with := func(name, override string, v ...result.Verdict) Option {
		return newOption(t, name, strings.Fields(override), v...)
	}
	three := func(v ...result.Verdict) Option { return with("three", "cluster.brokers=3", v...) }
	const acksOne, noBlocking = "producers.p.config.acks=1", "producers.p.config.max.block.ms=0"
	const lean = "consumers.g.members=3"

	ephemeral := three(pass)
	ephemeral.Spec.Clusters[0].HasEphemeralStorage = true
	objected := three(pass)
	objected.Objection = "fails with more traffic"
	preferred := with("nine", "cluster.brokers=9", pass)
	preferred.IsPreferred = true
	lacksRuns := three(unsure)
	lacksRuns.Set.Objectives[0].Needs = 6
	bad := with("bad", lean, fail)
	probablyMissed := three(unsure)
	probablyMissed.Set.Objectives[0].IsMissedByEstimate = true

	for _, c := range []struct {
		name    string
		options []Option
		want    string
	}{
		{"fewer brokers", []Option{today(pass), with("nine", "cluster.brokers=9", pass), three(pass)}, "three"},
		{"fewer consumers", []Option{today(pass), with("lean", "consumers.g.members=3", pass)}, "lean"},
		{"the cheaper one fails", []Option{today(pass, pass), three(pass, fail)}, "today"},
		{"the cheaper one is undecided", []Option{today(pass), three(unsure)}, "today"},
		{"only the larger one passes", []Option{today(fail), with("nine", "cluster.brokers=9", pass)}, "nine"},
		{"equal cost", []Option{today(pass), with("other", "producers.p.config.linger.ms=20", pass)}, "today"},
		{"fewer replicas", []Option{today(pass), with("two", "topics.t.replication_factor=2", pass)}, "today"},
		{"shorter retention", []Option{
			today(pass), with("short", "cluster.brokers=3 topics.t.config.retention.ms=3600000", pass),
		}, "today"},
		{"only a weaker one passes", []Option{today(fail), with("fast", acksOne, pass)}, ""},
		{"each misses another", []Option{today(fail, pass), three(pass, fail)}, ""},
		{"one fails and one is undecided", []Option{today(fail), three(unsure)}, ""},
		{"one fails and one lacks runs", []Option{today(fail), lacksRuns}, "three"},
		{"one fails and one is like today", []Option{today(unsure), three(unsure), bad}, "three"},
		{"one fails and one probably does", []Option{today(unsure), probablyMissed, bad}, "today"},
		{"one fails and acks=0 hides its losses", []Option{with("today", "producers.p.config.acks=0", pass), bad}, ""},
		{"one replica of the offsets", []Option{
			today(pass), with("one", "cluster.brokers=3 cluster.config.offsets.topic.replication.factor=1", pass),
		}, "today"},
		{"an unsafe new topic", []Option{today(pass), newOption(t, "new", []string{
			lean, "topics=[{name: u, partitions: 1, replication_factor: 1}, {name: t, partitions: 36, " +
				"replication_factor: 3, config: {min.insync.replicas: 2, retention.ms: 86400000}}]",
		}, pass)}, "today"},
		{"ephemeral storage", []Option{today(pass), ephemeral}, "today"},
		{"no option can decide", []Option{today(pass, unsure), three(pass, result.NoData)}, "three"},
		{"undecided, but probably missed", []Option{today(unsure), probablyMissed}, "today"},
		{"acks=all as the only way", []Option{with("today", acksOne, fail), with("safe", "", pass)}, "safe"},
		{"acks=all that stops with a broker", []Option{
			with("today", acksOne, fail), with("strict", "topics.t.config.min.insync.replicas=3", pass),
		}, ""},
		{"acks=0 hides its losses", []Option{with("today", "producers.p.config.acks=0", pass), with("all", "", pass)}, "all"},
		{"no retries", []Option{today(pass), with("drop", lean+" producers.p.config.retries=0", pass)}, "today"},
		{"one retry", []Option{today(pass), with("drop", lean+" producers.p.config.retries=1", pass)}, "today"},
		{"retries for 17 s", []Option{today(pass), with("lean", lean+" producers.p.config.retries=20", pass)}, "lean"},
		{"brief blocking", []Option{today(pass), with("drop", lean+" producers.p.config.max.block.ms=5", pass)}, "today"},
		{"no blocking", []Option{today(pass), with("drop", lean+" "+noBlocking, pass)}, "today"},
		{"no blocking as the only way", []Option{today(fail), with("drop", noBlocking, pass)}, "drop"},
		{"no instance type", []Option{today(pass), with("own", "cluster.brokers=3 cluster.hardware={}", pass)}, "today"},
		{"one zone", []Option{today(pass), with("one", "cluster.zones=[a]", pass)}, "today"},
		{"an objection", []Option{today(pass), objected}, "today"},
		{"a preference", []Option{today(pass), preferred}, "nine"},
		{"no objectives", []Option{today(), three()}, ""},
	} {
		table := tableOf(c.options...)
		got := ""
		if table.Recommended != nil {
			got = table.Rows[*table.Recommended].Name
		}
		if got != c.want {
			t.Errorf("%s: %q is recommended, want %q", c.name, got, c.want)
		}
		messages.Check(t, c.name, summaryOf(table))
	}
}

func TestOrderOfValuesDoesNotDecideWithoutARowForToday(t *testing.T) {
	t.Parallel()
	undecided := newOption(t, "undecided", []string{"cluster.brokers=9"}, result.Inconclusive)
	failing := newOption(t, "failing", []string{"cluster.brokers=12"}, result.Fail)
	for _, all := range [][]Option{{undecided, failing}, {failing, undecided}} {
		if table := NewTable(Input{Today: newOption(t, "today", nil).Spec, Options: all}); table.Recommended != nil {
			t.Errorf("with %s first: %s", all[0].Name, summaryOf(table))
		}
	}
}

func TestOptionThatDropsAnObjectiveIsRuledOut(t *testing.T) {
	t.Parallel()
	table := tableOf(
		newOption(
			t,
			"today",
			[]string{"objectives=[records.lost.acked < 1, rebalances < 1]"},
			result.Pass,
			result.Pass,
		),
		newOption(t, "three", []string{"objectives=[records.lost.acked < 1]", "cluster.brokers=3"}, result.Pass),
	)
	if *table.Recommended != 0 || !strings.Contains(summaryOf(table), "lacks the objective rebalances < 1") {
		t.Error(summaryOf(table))
	}
}

func TestCaveatStandsWithItsOption(t *testing.T) {
	t.Parallel()
	today := newOption(t, "today", nil, result.Pass)
	today.Set.Objectives[0].Caveat = "real Kafka could reach 20 min"
	three := newOption(t, "three", []string{"cluster.brokers=3"}, result.Pass)
	three.Set.Objectives[0].Caveat = "real Kafka could reach 30 s"

	text := summaryOf(tableOf(today, three))
	if strings.Contains(text, "20 min") || !strings.Contains(text, "< 1 is met, but real Kafka could reach 30 s.") {
		t.Error(text)
	}
}

func TestBillIsThatOfPlanWithTheConsumers(t *testing.T) {
	t.Parallel()
	run := resulttest.NewRunBuilder().WithValue(
		"consumers.time",
		240*3600,
	).WithValue(
		"consumers.time{group=g}",
		240*3600,
	)
	o := withRuns(t, newOption(t, "scaled", []string{"consumers.g.autoscaler={kind: keda, max: 12}"}), run)
	rows := tableOf(o, withRuns(t, newOption(t, "fixed", nil), run)).Rows
	r := rows[0]

	want := math.Round(plan.MonthlyPrice(o.Spec) + 6*ConsumerPrice(o.Spec, 24))
	if got := float64(rows[1].USDPerMonth); got != want {
		t.Errorf("6 fixed consumers cost $%v with the cluster, want $%v", got, want)
	}

	want = math.Round(plan.MonthlyPrice(o.Spec) + 10*ConsumerPrice(o.Spec, 24))
	if r.ConsumerHours != 240 || float64(r.USDPerMonth) != want || !(ConsumerPrice(o.Spec, 24) > 0) {
		t.Errorf("%v consumer-hours and $%v, want 240 and $%v", r.ConsumerHours, r.USDPerMonth, want)
	}
}

func TestResizingMovesTheShareOfTheAddedOrRemovedBrokers(t *testing.T) {
	t.Parallel()
	table := tableOf(newOption(t, "today", nil), newOption(t, "three", []string{"cluster.brokers=3"}),
		newOption(t, "nine", []string{"cluster.brokers=9"}),
		newOption(t, "four replicas", []string{"topics.t.replication_factor=4"}))
	bytes, seconds := table.Column("move.bytes").Cells, table.Column("move.time").Cells

	const stored = 3 * 10e6 * 86400
	const tolerance = 0.1 // Batch headers add a few percent.
	for row, share := range map[int]float64{1: 1.0 / 2, 2: 1.0 / 3, 3: 1.0 / 3} {
		got, want := bytes[row].Value, share*stored
		if !(math.Abs(got/want-1) <= tolerance && seconds[row].Value > 0) {
			t.Errorf("%s moves %g bytes in %g s, want %g bytes", table.Rows[row].Name, got, seconds[row].Value, want)
		}
	}
	if !math.IsNaN(bytes[0].Value) {
		t.Errorf("today moves %g bytes", bytes[0].Value)
	}
}

// The throttle holds only on the faster hardware, so the order of the steps matters.
func TestDataMovesOnTheFasterBrokers(t *testing.T) {
	t.Parallel()
	const large, xlarge = "cluster.hardware.profile=kafka.m7g.large", "cluster.hardware.profile=kafka.m7g.xlarge"
	stepsTo := func(from string, overrides ...string) string {
		table := tableOf(newOption(t, "today", []string{from}), newOption(t, "other", overrides))
		return table.Rows[1].describeSteps(table.today)
	}

	if got := stepsTo(xlarge, large, "cluster.brokers=3"); !strings.HasSuffix(got, "m7g.large, one at a time.") {
		t.Errorf("to smaller brokers: %q", got)
	}
	if got := stepsTo(large, xlarge, "cluster.brokers=3"); !strings.HasPrefix(got, "Change the brokers to ") {
		t.Errorf("to larger brokers: %q", got)
	}
	if got := stepsTo(xlarge, "topics.t.partitions=24"); !strings.HasPrefix(got, "Migrate t to a new topic") {
		t.Errorf("to fewer partitions on the same brokers: %q", got)
	}
}

func TestSurvivalNeedsCapacityAndReplicas(t *testing.T) {
	t.Parallel()
	table := tableOf(
		newOption(t, "today", nil),
		newOption(t, "strict", []string{"topics.t.config.min.insync.replicas=3"}),
		newOption(t, "busy", []string{"producers.p.rate=500 MB/s", "topics.t.config.retention.ms=600000"}),
		newOption(t, "full", []string{"cluster.hardware={profile: m7g.large, disk: 1 GB}"}),
		newOption(t, "single", []string{
			"cluster={brokers: 1, controllers: 1}",
			"topics.t.replication_factor=1",
			"topics.t.config.min.insync.replicas=1",
		}))

	got := lists.Map(table.Column("survives.broker").Cells, func(c Cell) string { return c.Text })
	want := []string{"yes", "no: writes stop", "no: overloaded", "no: disks full", "no: writes stop"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A consumer handles 10,000 records per second. Two of them suffice, but one does not.
func TestSurvivalOfAZoneCountsTheConsumers(t *testing.T) {
	t.Parallel()
	const rate = "producers.p.rate=15 MB/s"
	table := tableOf(
		newOption(t, "today", []string{rate}),
		newOption(t, "lean", []string{rate, "consumers.g.members=2"}),
		newOption(t, "behind", []string{rate, "consumers.g.members=1"}),
	)

	got := lists.Map(table.Column("survives.zone").Cells, func(c Cell) string { return c.Text })
	if want := []string{"yes", "yes, with lag", "yes, with lag"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	table.Recommended = new(1)
	drawback := render.SummaryLine{Label: "Worse", Text: describeZoneLag([]string{"g"})}
	if lines := table.summarizeRecommendation(); !slices.Contains(lines, drawback) {
		t.Errorf("the recommendation of lean omits its lag: %v", lines)
	}
}

func TestCheaperOptionThatCannotReplaceTodayIsRuledOut(t *testing.T) {
	t.Parallel()
	common := []string{
		"producers.p.rate=100 MB/s", "topics.t.config.retention.ms=600000", "consumers.g.processing=0.02 ms",
		"faults=[{at: 1 h, kind: broker_crash, target: broker 1, duration: 1 min}]",
	}
	today := newOption(t, "today", common, result.Pass)

	for want, overrides := range map[string][]string{
		"has only 50 % of today's traffic":  {"producers.p.rate=50 MB/s"},
		"lacks today's broker_crash fault":  {"faults=[]", "consumers.g.members=4"},
		"does not fit on the disks":         {"cluster.hardware.disk=10 GiB"},
		"group g cannot keep up":            {"consumers.g.members=1"},
		"the cluster cannot carry its peak": {"cluster.brokers=3", "cluster.hardware.profile=kafka.m7g.large"},
	} {
		other := newOption(t, "other", slices.Concat(common, overrides), result.Pass)
		if table := tableOf(today, other); *table.Recommended != 0 || !strings.Contains(summaryOf(table), want) {
			t.Errorf("want %q: %s", want, summaryOf(table))
		}
		if table := NewTable(Input{Options: []Option{other}, Today: today.Spec}); table.Recommended != nil {
			t.Errorf("want %q without a row for today: %s", want, summaryOf(table))
		}
	}
}

func TestPriceIsRelativeToTodayEvenWithoutItsRow(t *testing.T) {
	t.Parallel()
	table := NewTable(Input{Today: newOption(t, "today", nil).Spec, Options: []Option{
		newOption(t, "nine", []string{"cluster.brokers=9"}, result.Pass),
		newOption(t, "twelve", []string{"cluster.brokers=12"}, result.Pass),
	}})
	if got := table.Verdict().Headline; !strings.HasSuffix(got, "more per month than today.") {
		t.Error(got)
	}

	for verdict, want := range map[result.Verdict]string{result.Pass: "Keep today's", result.Fail: "own setting fails"} {
		table.SetUnlistedToday(newOption(t, "today", nil, verdict).Set)
		got := summaryOf(table)
		if table.KeepsToday != (verdict == result.Pass) {
			t.Errorf("if today's verdict is %v, keep_today is %v", verdict, table.KeepsToday)
		}
		if !strings.Contains(got, want) || strings.Contains(got, "Getting there") != (verdict == result.Fail) {
			t.Errorf("if today's verdict is %v: %s", verdict, got)
		}
	}
}

// An option borrows no consumer-hours from another if their groups differ, so today's file must be judged.
func TestTodayIsJudgedIfTheOptionsChangeAGroup(t *testing.T) {
	t.Parallel()
	const scaler = "consumers.g.autoscaler={kind: keda, lag_threshold: 100, max: 6, min: "
	today := newOption(t, "today", []string{scaler + "2}"}).Spec
	for override, want := range map[string]bool{scaler + "4}": true, "seed=2": false} {
		option := newOption(t, "other", []string{scaler + "2}", override}, result.Pass)
		if got := NewTable(Input{Today: today, Options: []Option{option}}).MayKeepUnlistedToday(); got != want {
			t.Errorf("with %s, got %v, want %v", override, got, want)
		}
	}
}

// The total hides a small topic, and two runs are too few for any test.
func TestSummaryLeadsWithTheTopicThatSuffersMost(t *testing.T) {
	t.Parallel()
	option := func(name string, overrides []string, orders, logs time.Duration) Option {
		run := resulttest.NewRunBuilder().
			WithDistribution("produce.latency", int64(logs)).
			WithDistribution("produce.latency{topic=orders}", int64(orders)).
			WithDistribution("produce.latency{topic=logs}", int64(logs)).
			WithDistribution("lag.time", int64(30*time.Second))
		return withRuns(t, newOption(t, name, overrides, result.Pass), run, run)
	}
	table := tableOf(option("today", nil, 13*time.Millisecond, 100*time.Millisecond),
		option("three", []string{"cluster.brokers=3"}, 7*time.Second, 104*time.Millisecond))

	if got := table.Verdict().Details; !strings.HasPrefix(
		got,
		"It raises p99 write latency of orders from 13 ms to 7 s.",
	) {
		t.Errorf("the details are %q", got)
	}
	titles := fmt.Sprint(lists.Map(table.ShownColumns(), func(c Column) string { return c.Title }))
	if strings.Contains(titles, "logs") || strings.Contains(titles, "lag") ||
		!strings.Contains(table.DescribeSameFigures(), "peak lag (30 s)") {
		t.Errorf("equal figures are not folded: %s; %s", titles, table.DescribeSameFigures())
	}
}

func TestLargerGainsDoNotHideTheTopicThatSuffers(t *testing.T) {
	t.Parallel()
	option := func(name string, overrides []string, orders, others time.Duration) Option {
		run := resulttest.NewRunBuilder().
			WithDistribution("produce.latency", int64(others)).
			WithDistribution("produce.latency{topic=orders}", int64(orders))
		for i := range 10 {
			run = run.WithDistribution(fmt.Sprintf("produce.latency{topic=t%d}", i), int64(others))
		}
		return withRuns(t, newOption(t, name, overrides, result.Pass), run)
	}
	table := tableOf(option("today", nil, 10*time.Millisecond, 5*time.Second),
		option("three", []string{"cluster.brokers=3"}, time.Second, 10*time.Millisecond))

	if got := table.Verdict().Details; !strings.HasPrefix(got, "It raises p99 write latency of orders") {
		t.Errorf("the details are %q", got)
	}
}

func TestOverlappingRunsAreNoClearDifference(t *testing.T) {
	t.Parallel()
	option := func(name string, stalls ...float64) Option {
		return withRuns(
			t,
			newOption(t, name, nil, result.Pass),
			lists.Map(stalls, func(s float64) *resulttest.RunBuilder {
				return resulttest.NewRunBuilder().WithValue("produce.stall", s)
			})...)
	}
	if table := tableOf(option("today", 10, 12, 15), option("b", 9, 10, 11)); *table.Recommended != 0 {
		t.Errorf("chance decides: %s", summaryOf(table))
	}
	if table := tableOf(option("today", 12, 13, 15), option("b", 9, 10, 11)); *table.Recommended != 1 {
		t.Errorf("the shorter stall does not decide at equal cost: %s", summaryOf(table))
	}
}

func TestNinesWithoutALossAreALowerBound(t *testing.T) {
	t.Parallel()
	year := func(nines float64, isBound bool) Option {
		o := newOption(t, fmt.Sprint(nines), nil)
		o.Set.Years = &result.YearlyResult{Span: 1}
		o.Set.Metrics = []result.Metric{{Name: "durability.stored.nines", Unit: "nines", Mean: nines, Bound: isBound}}
		return o
	}

	c := tableOf(year(8, true), year(9, false), year(6, false)).Column("durability.stored.nines")
	if c.Cells[0].Text != "≥ 8" || c.isClearlyWorse(0, 1) || !c.isClearlyWorse(2, 0) {
		t.Errorf("%+v", c.Cells)
	}
}

func TestTradeOffHasTheAxesOfTheDecision(t *testing.T) {
	t.Parallel()
	option := func(override string, lost float64, lag time.Duration) Option {
		run := resulttest.NewRunBuilder().WithRecordCount("acked", 1000).WithRecordCount("delivered", 1000-lost).
			WithRecordCount("lost.acked", lost).WithDistribution("lag.time", int64(lag))
		return withRuns(t, newOption(t, override, strings.Fields(override)), run)
	}
	today := option("", 0, time.Minute)

	durability := tableOf(today, option("producers.p.config.acks=1", 100, time.Minute)).TradeOff()
	if durability.X.Name != silentLoss || durability.Y.Name != rejectedLoss {
		t.Errorf("options about durability have %s against %s", durability.Y.Name, durability.X.Name)
	}

	search := &Search{Group: "g", Tried: []Trial{{ConsumerHours: 72, PeakLag: 600}}}
	table := NewTable(Input{Options: []Option{today, option("consumers.g.members=3", 0, time.Hour)}, Search: search})
	cost := table.TradeOff()
	const rounding = 1 // dollars
	if cost.X.Name != billName || cost.Y.Name != "max(lag.time)" ||
		!(math.Abs(table.BillOf(&search.Tried[0])-float64(table.Rows[1].USDPerMonth)) <= rounding) {
		t.Errorf("a search has %s against %s, and $%v", cost.Y.Name, cost.X.Name, table.BillOf(&search.Tried[0]))
	}
}
