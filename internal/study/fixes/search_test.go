package fixes_test

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/study/fixes"
	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/internal/study/rerun/reruntest"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/work"
)

// With 12 partitions at 10 records/s each, 6 consumers keep up, although 12 would lag slightly less.
const slowGroup = `scenario: slow
duration: 1 h
runs: 1
cluster: {brokers: 3, hardware: m7g.xlarge}
topics: [{name: a, partitions: 12, replication_factor: 3}]
producers: [{name: web, topic: a, rate: 120/s, record_size: 100 B, keys: {count: 100000}}]
consumers: [{group: g, topics: [a], members: 2, processing: {time: 40 ms}, config: {max.poll.records: 10}}]
objectives: [max(lag.time) < 10 s]
`

// Three days of retention need 3 × 86,400 s × 50 KB/s = 12 GiB on each broker.
const fullDisk = `scenario: full-disk
duration: 72 h
runs: 1
cluster: {brokers: 3, logs: empty, hardware: {profile: kafka.m7g.large, disk: 8 GiB}}
topics: [{name: a, partitions: 3, replication_factor: 3, config: {retention.ms: 259200000, segment.bytes: 10000000}}]
producers: [{name: web, topic: a, rate: 5/s, record_size: 10 KB}]
objectives: [max(produce.stall) < 30 s]
`

func TestFixHasTheFewestConsumersThatKeepUp(t *testing.T) {
	t.Parallel()
	all := search(t, reruntest.Simulate(t, slowGroup, "flow"), "").Cures
	checkFlags(t, all, 0, "consumers.g.members=6")
	// Four more cores of an m7g.large cost 4 × $0.0408 × 720 h.
	if len(all) != 2 || all[0].Class != result.PaidFix || all[0].USDPerMonth != 118 ||
		all[1].Class != result.WeakeningFix {
		t.Errorf("got %+v, want a fix for $118 and an alternative that weakens a guarantee", all)
	}
}

func TestFixStatesTheRunsThatAPassNeeds(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		runs, objective string
		want            int
	}{
		{"1", "max(lag.time) < 10 s", result.MinRunsForQuantileInterval},
		{"6", "max(lag.time) < 10 s, rebalances == 0", stats.MinRunsWithoutViolation},
		{"6", "max(lag.time) < 10 s", 0},
	} {
		set := reruntest.Simulate(t, slowGroup, "flow", "runs="+c.runs, "objectives=["+c.objective+"]")
		all := search(t, set, "").Cures
		if len(all) == 0 || all[0].Effect.RunsNeeded != c.want {
			t.Errorf("%+v: got %+v", c, all)
		}
	}
}

func TestLargerDisksComeBeforeDeletingData(t *testing.T) {
	t.Parallel()
	steps, other := splitAlternatives(search(t, reruntest.Simulate(t, fullDisk, "flow"), "").Cures)
	checkFlags(t, steps, 0, "cluster.hardware.disk=16GiB")
	checkFlags(t, other, 0, "topics.a.config.retention.ms=")
	// 3 × 8 GiB × $0.10
	if !t.Failed() && (steps[0].USDPerMonth != 2 || !steps[0].NeedsHardware || other[0].Class != result.WeakeningFix) {
		t.Errorf("got %+v and %+v", steps[0], other[0])
	}
}

func TestNoFixIsSoughtForLagWithinItsObjective(t *testing.T) {
	t.Parallel()
	c := reruntest.Simulate(t, slowGroup, "flow", "objectives=[max(lag.time) < 10 h]")
	if outcome := search(t, c, "lag.time"); !reflect.DeepEqual(outcome, fixes.Outcome{}) {
		t.Errorf("got %+v", outcome)
	}
}

// The loss bound does not cover full buffers, so only the first step is proven.
func TestLossThatRemainsIsReportedAndFixed(t *testing.T) {
	t.Parallel()
	c := simulateCase(t, "paused", "producers.safe.config.buffer.memory=40000",
		"producers.safe.config.max.block.ms=100")
	steps, _ := splitAlternatives(search(t, c, "records.lost.acked").Cures)
	if len(steps) < 2 {
		t.Fatalf("got %d steps, want one for each loss", len(steps))
	}
	remaining := steps[0].Effect.RemainingLosses
	if !steps[0].Effect.IsProvenLossless || len(remaining) != 1 || remaining[0].Way != way.FullBuffer ||
		!slices.Equal(remaining[0].Topics, []string{"c"}) {
		t.Fatalf("the first step has the effect %+v, want a proof and the buffer's loss in topic c", steps[0].Effect)
	}
	if e := steps[1].Effect; e.ValueBeforeFix != remaining[0].MeanRecordsPerRun ||
		!(e.ValueAfterFix < e.ValueBeforeFix) ||
		e.IsProvenLossless || !(e.PredictionInterval[1] > 0) {
		t.Errorf("the second step has the effect %+v", e)
	}
	checkFlags(t, steps, 1, strings.Join(steps[0].Overrides, " ")+" producers.safe.")
}

func TestFixForEveryProducerUsesAWildcard(t *testing.T) {
	t.Parallel()
	var producers []string
	for _, name := range []string{"web", "logs", "shop", "search"} {
		producers = append(producers,
			"{name: "+name+", topic: a, rate: 10/s, record_size: 1 KiB, keys: {count: 100}, config: {acks: 1}}")
	}
	c := simulateCase(t, "paused", "producers=["+strings.Join(producers, ", ")+"]")
	checkFlags(t, search(t, c, "records.lost.acked").Cures, 0, "producers.*.config.acks=all")
}

// The partition's only replica never returns, and its assignment is fixed. A larger buffer or a longer timeout
// would only hold the records until the run ends.
func TestChangeThatOnlyMovesALossIsRejected(t *testing.T) {
	t.Parallel()
	outcome := search(t, simulateCase(t, "held", "topics.a.assignment=[[1]]"), "records.lost.buffer")
	if len(outcome.Cures) > 0 || outcome.NoFix == nil || len(outcome.NoFix.Tried) < 2 {
		t.Errorf("got %+v, want no fix and the changes that were tried", outcome)
	}
}

func TestFixReportsWhatItMakesWorse(t *testing.T) {
	t.Parallel()
	all := search(t, simulateCase(t, "link-outage"), "records.lost.expired").Cures
	if len(all) == 0 || !slices.ContainsFunc(all[0].Effect.SideEffects, func(e result.SideEffect) bool {
		return e.Metric == "produce.latency"
	}) {
		t.Errorf("got %+v, want the latency of the buffered records as a side effect", all)
	}
}

func TestResultDoesNotDependOnTheOrderOfRuns(t *testing.T) {
	t.Parallel()
	parallel := reruntest.Simulate(t, slowGroup, "flow")
	reversed := reruntest.Simulate(t, slowGroup, "flow")
	reversed.Set.Work = nil // as in a merged result
	reversed.Rerunner.Trials.ParallelFor = func(n int, do func(int)) {
		for i := n - 1; i >= 0; i-- {
			do(i)
		}
	}
	describe := func(c *reruntest.Case) string {
		return describeFixes(search(t, c, "").Cures) + fmt.Sprint(c.Rerunner.SpareRuns())
	}
	if a, b := describe(parallel), describe(reversed); a != b {
		t.Errorf("got\n%s\nand\n%s", a, b)
	}
}

// The extra runs may take 40 s of CPU time in all, and none may take more than half of that. The first of them
// measures the cost.
func TestExpensiveRunsStayWithinTheLimit(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ seconds, maxRuns, fixes int }{{8, 4, 1}, {13, 3, 1}, {60, 1, 0}} {
		c := simulateCase(t, "two-brokers")
		runs := c.SetRunCost(work.Units(tc.seconds) * work.PerCPUSecond)
		outcome := search(t, c, "")
		if len(outcome.Cures) != tc.fixes || int(runs.Load()) > tc.maxRuns {
			t.Errorf("got %d fixes from %d runs, want %+v", len(outcome.Cures), runs.Load(), tc)
		}
		if none := outcome.NoFix; tc.fixes == 0 && (none == nil || none.Untried == 0 || none.Tried != nil) {
			t.Errorf("got %+v, want only untried changes", none)
		}
	}
}

// The models charge almost nothing for these runs, whose time goes into parsing and into their many metrics.
func TestSizeOfAScenarioIsCharged(t *testing.T) {
	t.Parallel()
	const text = `scenario: wide
duration: 1 h
runs: 1
cluster: {brokers: 3}
topics: [{name: t-*, count: 150, partitions: 1, replication_factor: 3}]
producers: [{name: p-*, count: 150, topic: t-*, rate: 1/s, record_size: 200 B}]
faults: [{at: 30 min, kind: broker_crash, target: broker 1, duration: 5 min}]
objectives: [max(produce.stall) < 2 s]
`
	c := reruntest.Simulate(t, text, "flow")
	runs := c.SetRunCost(0)
	if err := c.Rerunner.Start(t.Context(), 0); err != nil {
		t.Fatal(err)
	}
	before := c.Rerunner.AffordableRuns(1)
	measuringRuns := runs.Load()
	if before > 100 {
		t.Errorf("5 s of work buy %d runs, but each takes about 50 ms", before)
	}
	search(t, c, "")
	if used, simulated := before-c.Rerunner.AffordableRuns(1), int(runs.Load()-measuringRuns); used <= simulated+1 {
		t.Errorf("the work of %d runs was charged for %d runs and their parsing", used, simulated)
	}
}

func TestFixDoesNotClaimObjectivesThatItCannotEvaluate(t *testing.T) {
	t.Parallel()
	const met, untested = "max(lag.records) < 5000", "rebalances == 7"
	all := search(t,
		reruntest.Simulate(t, slowGroup, "flow", "objectives=[max(lag.time) < 10 s, "+met+", "+untested+"]"), "").Cures
	if len(all) == 0 || !strings.Contains(all[0].Improvement, met) || !strings.Contains(all[0].Improvement, untested) {
		t.Errorf("got %+v, want the names of the met objectives and of the untested one", all)
	}
}

func TestFailedObjectiveWithoutAnyCandidateIsReported(t *testing.T) {
	t.Parallel()
	c := reruntest.Simulate(t, slowGroup, "flow", "objectives=[max(records.generated) < 5]")
	if outcome := search(t, c, ""); !reflect.DeepEqual(outcome, fixes.Outcome{NoFix: &result.NoFix{}}) {
		t.Errorf("got %+v, want an empty NoFix", outcome)
	}
}

// The quorum needs both a third zone and three controllers. The failover then still exceeds the limit.
func TestPairThatRemovesMostOfAProblemIsOffered(t *testing.T) {
	t.Parallel()
	const text = `{scenario: s, duration: 10 min, runs: 2,
  cluster: {brokers: 4, zones: [a, b], config: {min.insync.replicas: 2}},
  topics: [{name: t, partitions: 6, replication_factor: 3}],
  producers: [{name: api, topic: t, record_size: 1 KiB, rate: 20/s}],
  faults: [{at: 1 min, kind: zone_loss, target: zone a, duration: 8 min}],
  objectives: [max(produce.stall) < 5 s]}`
	cures := search(t, reruntest.Simulate(t, text, "auto"), "").Cures
	checkFlags(t, cures, 0, "cluster.controllers=3 cluster.racks=")
	if !t.Failed() && !cures[0].Effect.FailsObjective {
		t.Errorf("%v is said to meet the objective", cures[0].Overrides)
	}
}

// More replicas alone do not help, because the broker is also the only controller.
func TestStallOfOnlyBrokerHasAdviceWithoutFix(t *testing.T) {
	t.Parallel()
	const text = `{scenario: s, duration: 40 s, runs: 2, cluster: {brokers: 1, controllers: 0, voters: 1},
  topics: [{name: t, partitions: 1, replication_factor: 1}],
  producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KiB}],
  faults: [{at: 5 s, kind: broker_crash, target: broker 1, duration: 20 s}],
  objectives: [max(produce.stall) < 1 s]}`
	outcome := search(t, reruntest.Simulate(t, text, "auto"), "")
	if outcome.NoFix == nil || !strings.Contains(outcome.NoFix.Advice, "3 brokers and 3 controllers") {
		t.Errorf("got %+v, want the advice to add brokers and controllers", outcome)
	}
}

// The samples that only a full run needs are made to cost a minute of CPU time.
func TestFixIsConfirmedByQuickRunsIfFullOnesAreExpensive(t *testing.T) {
	t.Parallel()
	c := reruntest.Simulate(t, slowGroup, "flow")
	simulate := c.Rerunner.Simulate
	c.Rerunner.Simulate = func(ctx context.Context, job rerun.Job) (*result.Set, error) {
		set, err := simulate(ctx, job)
		if err != nil || job.IsQuick {
			return set, err
		}
		if job.Changed != c.Spec {
			t.Errorf("%v got a full run", job.Changed.Overrides)
		}
		samples, account := work.Open(ctx)
		work.Charge(samples, 60*work.PerCPUSecond)
		ctx, set.Work = work.Open(ctx)
		work.Use(ctx, account)
		return set, nil
	}
	all := search(t, c, "").Cures
	checkFlags(t, all, 0, "consumers.g.members=6")
	if !t.Failed() && all[0].Effect.FailsObjective {
		t.Errorf("got %+v, want a fix that meets the objective", all[0])
	}
	golden.File(t, "testdata/quick.txt", describeFixes(all))
}

func TestSearchSkipsFailedRunsAndStopsWhenCanceled(t *testing.T) {
	t.Parallel()
	c := simulateCase(t, "two-brokers")
	simulate := c.Rerunner.Simulate
	c.Rerunner.Simulate = func(ctx context.Context, job rerun.Job) (*result.Set, error) {
		if len(job.Changed.Clusters[0].Brokers) > 2 {
			return nil, errors.New("a bug")
		}
		return simulate(ctx, job)
	}
	checkFlags(t, search(t, c, "").Cures, 0, "topics.jobs.config.min.insync.replicas=1")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := fixes.Search(ctx, c.Rerunner, c.Spec, c.Set, c.Subject(t, "")); !errors.Is(err, context.Canceled) {
		t.Errorf("the error is %v", err)
	}
}

func describeFixes(all []result.Fix) (text string) {
	for i := range all {
		f := &all[i]
		text += fmt.Sprintf("Fix: %s\nEffect: %s\nTrade-off: %s\nTry: %s\n\n",
			f.Setting, f.Improvement, f.TradeOff, strings.Join(f.Overrides, " "))
	}
	return text
}

func TestWording(t *testing.T) {
	t.Parallel()
	text := describeFixes(search(t, reruntest.Simulate(t, fullDisk, "flow"), "").Cures)
	for _, name := range []string{"poll-limit", "keda", "zone", "two-brokers"} {
		text += describeFixes(search(t, simulateCase(t, name), "").Cures)
	}
	c := simulateCase(t, "paused", "faults=[{at: 5 s, kind: producer_crash, target: logs, duration: 5 s}]")
	text += describeFixes(fixes.Suggest(c.Spec, c.Set, c.Subject(t, "records.lost.client_crash")))
	c = reruntest.Simulate(t, slowGroup, "flow")
	golden.File(t, "testdata/wording.txt", text+describeFixes(fixes.Suggest(c.Spec, c.Set, c.Subject(t, ""))))
}
