package objectives_test

import (
	"math"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A verdictCase is an objective, the runs to evaluate it on, and the expected verdict.
type verdictCase struct {
	name        string
	objective   scenario.Objective
	runs        []*resulttest.RunBuilder
	wantVerdict result.Verdict
	wantNeeds   int // runs that would decide the objective, rounded up to two digits; or someRuns
}

// someRuns stands for any number of needed runs above the number simulated.
const someRuns = -1

// runVerdictCases checks each case's verdict, and compares the explanations with the test's golden file.
func runVerdictCases(t *testing.T, cases []verdictCase) {
	t.Helper()
	var words explanations
	for _, c := range cases {
		set := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), c.runs...)
		got := objectives.Evaluate(set, specWithCrash(c.objective))[0]
		hasWantedNeeds := format.RoundUpToTwoDigits(got.Needs) == format.RoundUpToTwoDigits(c.wantNeeds)
		if c.wantNeeds == someRuns {
			hasWantedNeeds = got.Needs > len(c.runs)
		}
		if got.Verdict != c.wantVerdict || !hasWantedNeeds {
			t.Errorf("%s: %v, needs %d runs (observed %v %v): %s\nwant %v and %d runs",
				c.name, got.Verdict, got.Needs, got.Observed, got.CI95, got.Words, c.wantVerdict, c.wantNeeds)
		}
		if set.Objectives[0].Verdict != got.Verdict {
			t.Errorf("%s: the verdict is not in the set", c.name)
		}
		if got.Verdict == result.NoData && (!math.IsNaN(got.Observed) || got.CI95.Known()) {
			t.Errorf("%s: no data, and yet %v %v", c.name, got.Observed, got.CI95)
		}
		words.add(c.name, &got)
	}
	words.checkGolden(t)
}

// specWithCrash returns a scenario with a fault, so that a limit on nines covers only its runs.
func specWithCrash(o scenario.Objective) *scenario.Spec {
	return &scenario.Spec{Objectives: []scenario.Objective{o}, Faults: []scenario.Fault{{Kind: scenario.BrokerCrash}}}
}

func objectiveWithoutAggregate(metric string, op scenario.ComparisonOp, value float64) scenario.Objective {
	return scenario.Objective{Metric: metric, Op: op, Value: value}
}

func aggregateObjective(
	a scenario.Aggregate,
	metric string,
	op scenario.ComparisonOp,
	value float64,
) scenario.Objective {
	return scenario.Objective{Aggregate: a, Metric: metric, Op: op, Value: value}
}

func quantileObjective(q float64, metric string, op scenario.ComparisonOp, value float64) scenario.Objective {
	return scenario.Objective{Aggregate: scenario.AggregateQuantile, Quantile: q, Metric: metric, Op: op, Value: value}
}

func probabilityObjective(
	metric string,
	inner scenario.ComparisonOp,
	innerValue float64,
	op scenario.ComparisonOp,
	value float64,
) scenario.Objective {
	return scenario.Objective{
		Aggregate:  scenario.AggregateProbability,
		Metric:     metric,
		InnerOp:    inner,
		InnerValue: innerValue,
		Op:         op,
		Value:      value,
	}
}

const (
	opLess         = scenario.OpLess
	opLessEqual    = scenario.OpLessEqual
	opGreater      = scenario.OpGreater
	opGreaterEqual = scenario.OpGreaterEqual
	opEqual        = scenario.OpEqual
	opNotEqual     = scenario.OpNotEqual
)

// runsWithValues returns one run for each value of a metric.
func runsWithValues(metric string, values ...float64) []*resulttest.RunBuilder {
	var out []*resulttest.RunBuilder
	for _, v := range values {
		out = append(out, resulttest.NewRunBuilder().WithValue(metric, v))
	}
	return out
}

// identicalRuns returns n runs with the same value of a metric.
func identicalRuns(metric string, n int, value float64) []*resulttest.RunBuilder {
	values := make([]float64, n)
	for i := range values {
		values[i] = value
	}
	return runsWithValues(metric, values...)
}

// runsWithLoss returns n runs with 40,000 acknowledged records each and the given loss bound. Run i
// loses lost[i] records.
func runsWithLoss(n int, bound float64, lost ...float64) []*resulttest.RunBuilder {
	out := make([]*resulttest.RunBuilder, n)
	for i := range out {
		l := 0.0
		if i < len(lost) {
			l = lost[i]
		}
		out[i] = resulttest.NewRunBuilder().WithRecordCount("acked", 40000).WithRecordCount("delivered", 40000-l).
			WithRecordCount("lost.acked", l).WithValue("loss.bound.acked", bound)
	}
	return out
}

func TestObjectivesWithoutAggregateFunction(t *testing.T) {
	t.Parallel()
	nan := math.NaN()
	// The values 8, 10, 12, 10, 9, 11 have mean 10 and standard error 0.57735. With t = 2.570582
	// for 5 degrees of freedom, the interval is 8.5159 … 11.4841.
	stalls := runsWithValues("produce.stall", 8, 10, 12, 10, 9, 11)
	runVerdictCases(t, []verdictCase{
		{"the interval is below", objectiveWithoutAggregate("produce.stall", opLess, 11.5), stalls, result.Pass, 0},
		{"the interval is above", objectiveWithoutAggregate("produce.stall", opLess, 8.5), stalls, result.Fail, 0},
		// To exclude the limit of 11, the interval's half-width must shrink from 1.4841 to 1, which
		// takes 6 · 1.4841² = 13.2 runs.
		{
			"the interval straddles",
			objectiveWithoutAggregate("produce.stall", opLess, 11),
			stalls,
			result.Inconclusive,
			14,
		},
		{
			"the estimate is the limit",
			objectiveWithoutAggregate("produce.stall", opLess, 10),
			stalls,
			result.Inconclusive,
			0,
		},
		{"greater", objectiveWithoutAggregate("produce.stall", opGreater, 8.5), stalls, result.Pass, 0},
		{
			"a gauge equal to a value inside",
			objectiveWithoutAggregate("produce.stall", opEqual, 10.5),
			stalls,
			result.Inconclusive,
			someRuns,
		},
		{
			"a gauge equal to a value outside",
			objectiveWithoutAggregate("produce.stall", opEqual, 12),
			stalls,
			result.Fail,
			0,
		},
		{
			"a gauge unequal to a value outside",
			objectiveWithoutAggregate("produce.stall", opNotEqual, 12),
			stalls,
			result.Pass,
			0,
		},
		{
			"gaps are told",
			objectiveWithoutAggregate("lag.drain", opLess, 5),
			runsWithValues("lag.drain", 1, nan, 2, 1.5, nan),
			result.Pass,
			0,
		},
		{
			"only gaps",
			objectiveWithoutAggregate("lag.drain", opLess, 5),
			runsWithValues("lag.drain", nan, nan, nan),
			result.NoData,
			0,
		},
		{
			"one run",
			objectiveWithoutAggregate("produce.stall", opLess, 1000),
			runsWithValues("produce.stall", 1),
			result.Inconclusive,
			2,
		},
		{"a metric that is not there", objectiveWithoutAggregate("rebalances", opLess, 1), stalls, result.NoData, 0},
		{
			"a count by its mean",
			objectiveWithoutAggregate("fencings", opLess, 2),
			runsWithValues("fencings", 1, 2, 1, 1, 1, 1, 1, 1),
			result.Pass,
			0,
		},
	})
}

// An exact count must hold in 29 runs. Since 0.9^29 = 0.047, that rules out a violation rate of 1
// run in 10 at 95 % confidence.
func TestExactCountMustHoldInEveryRun(t *testing.T) {
	t.Parallel()
	runVerdictCases(t, []verdictCase{
		{
			"enough without an exception",
			objectiveWithoutAggregate("fencings", opEqual, 1),
			identicalRuns("fencings", 29, 1),
			result.Pass,
			0,
		},
		{
			"one too few",
			objectiveWithoutAggregate("fencings", opEqual, 1),
			identicalRuns("fencings", 28, 1),
			result.Inconclusive,
			29,
		},
		{
			"one run",
			objectiveWithoutAggregate("fencings", opEqual, 1),
			identicalRuns("fencings", 1, 1),
			result.Inconclusive,
			29,
		},
		{
			"one exception of many",
			objectiveWithoutAggregate("fencings", opEqual, 1),
			append(identicalRuns("fencings", 99, 1), runsWithValues("fencings", 3)...),
			result.Fail,
			0,
		},
		{
			"one exception of few",
			objectiveWithoutAggregate("fencings", opEqual, 1),
			runsWithValues("fencings", 1, 0, 3, 1),
			result.Fail,
			0,
		},
		{
			"no more than 0 is 0",
			objectiveWithoutAggregate("fencings", opLessEqual, 0),
			identicalRuns("fencings", 20, 0),
			result.Inconclusive,
			29,
		},
		{
			"a gap is not a pass",
			objectiveWithoutAggregate("fencings", opEqual, 1),
			runsWithValues("fencings", 1, math.NaN()),
			result.Inconclusive,
			58,
		},
		{
			"a gap does not hide an exception",
			objectiveWithoutAggregate("fencings", opEqual, 1),
			runsWithValues("fencings", math.NaN(), 2),
			result.Fail,
			0,
		},
		{
			"no loss that is known to be possible",
			objectiveWithoutAggregate("records.lost.acked", opEqual, 0),
			runsWithLoss(20, 1000),
			result.Inconclusive,
			29,
		},
		{
			"no loss in enough runs",
			objectiveWithoutAggregate("records.lost.acked", opEqual, 0),
			runsWithLoss(30, 1000),
			result.Pass,
			0,
		},
		{
			"a loss somewhere",
			objectiveWithoutAggregate("records.lost.acked", opEqual, 0),
			runsWithLoss(20, 1000, 0, 7),
			result.Fail,
			0,
		},
	})
}

// A metric with the same value in every run has a confidence interval of zero width, so a verdict
// requires a minimum number of runs instead.
func TestMetricWithZeroVarianceNeedsMinimumRunCount(t *testing.T) {
	t.Parallel()
	runVerdictCases(t, []verdictCase{
		{
			"a count within",
			objectiveWithoutAggregate("elections.clean", opLessEqual, 4),
			identicalRuns("elections.clean", 20, 4),
			result.Pass,
			0,
		},
		{
			"a count beyond",
			objectiveWithoutAggregate("elections.clean", opLess, 4),
			identicalRuns("elections.clean", 20, 4),
			result.Fail,
			0,
		},
		{
			"a count of two runs",
			objectiveWithoutAggregate("rebalances", opLess, 1),
			identicalRuns("rebalances", 2, 0),
			result.Inconclusive,
			6,
		},
		{
			"a count of one run",
			objectiveWithoutAggregate("rebalances", opLess, 1),
			identicalRuns("rebalances", 1, 0),
			result.Inconclusive,
			2,
		},
		{
			"a gauge of too few",
			objectiveWithoutAggregate("leaderless.time", opLess, 1),
			identicalRuns("leaderless.time", 5, 0),
			result.Inconclusive,
			6,
		},
		{
			"a gauge of enough",
			objectiveWithoutAggregate("leaderless.time", opLess, 1),
			identicalRuns("leaderless.time", 6, 0),
			result.Pass,
			0,
		},
		{
			"beyond in too few",
			objectiveWithoutAggregate("leaderless.time", opLess, 1),
			identicalRuns("leaderless.time", 5, 2),
			result.Inconclusive,
			6,
		},
		{
			"its mean",
			aggregateObjective(scenario.AggregateMean, "leaderless.time", opLess, 1),
			identicalRuns("leaderless.time", 6, 0),
			result.Pass,
			0,
		},
	})
}

// With no loss in 20 runs, P(loss) ≤ 0.139108 (0.05^(1/20) = 0.860892). If a run can lose at most
// 1000 of its 40000 records, the mean loss is at most 139.1 records per run. The lost fraction is
// then at most 139.1/40000, a durability of 2.4586 nines.
func TestZeroObservedLossUsesLossBound(t *testing.T) {
	t.Parallel()
	none := runsWithLoss(20, 1000)
	runVerdictCases(t, []verdictCase{
		{
			"nines that the bound promises",
			objectiveWithoutAggregate("durability.acked.nines", opGreaterEqual, 2.4),
			none,
			result.Pass,
			0,
		},
		// Five nines require P(loss) = 1e-5 / (1000/40000) = 4e-4, which takes ln 0.05 / ln(1 −
		// 4e-4) = 7487.8 runs.
		{
			"nines that it does not",
			objectiveWithoutAggregate("durability.acked.nines", opGreaterEqual, 5),
			none,
			result.Inconclusive,
			7_500,
		},
		{
			"fewer nines than the bound",
			objectiveWithoutAggregate("durability.acked.nines", opLess, 2),
			none,
			result.Fail,
			0,
		},
		{
			"the mean of nines",
			aggregateObjective(scenario.AggregateMean, "durability.acked.nines", opGreaterEqual, 5),
			none,
			result.Inconclusive,
			7_500,
		},
		{"the share kept", objectiveWithoutAggregate("durability.acked", opGreaterEqual, 0.99), none, result.Pass, 0},
		{
			"a greater share kept",
			objectiveWithoutAggregate("durability.acked", opGreaterEqual, 0.99999),
			none,
			result.Inconclusive,
			7_500,
		},
		{
			"the mean loss is not 0",
			objectiveWithoutAggregate("records.lost.acked", opLess, 1),
			none,
			result.Inconclusive,
			3_000,
		},
		{"the mean loss is below", objectiveWithoutAggregate("records.lost.acked", opLess, 140), none, result.Pass, 0},
		{
			"the worst run",
			aggregateObjective(scenario.AggregateMin, "durability.acked.nines", opGreaterEqual, 3),
			runsWithLoss(20, 1000, 400),
			result.Fail,
			0,
		},
		{
			"a loss seen: an interval",
			objectiveWithoutAggregate("durability.acked.nines", opGreaterEqual, 1),
			runsWithLoss(20, 1000, 400, 300, 500),
			result.Pass,
			0,
		},
		{
			"a loss seen: open above",
			objectiveWithoutAggregate("durability.acked.nines", opGreaterEqual, 4),
			runsWithLoss(20, 1000, 1),
			result.Pass,
			0,
		},
	})
}

func TestMaxAndMinObjectives(t *testing.T) {
	t.Parallel()
	greatest := scenario.AggregateMax
	least := scenario.AggregateMin
	runVerdictCases(t, []verdictCase{
		{
			"none beyond",
			aggregateObjective(greatest, "produce.stall", opLess, 60),
			identicalRuns("produce.stall", 20, 12),
			result.Pass,
			0,
		},
		{
			"one beyond is proof",
			aggregateObjective(greatest, "fencings", opLessEqual, 1),
			runsWithValues("fencings", 1, 1, 1, 1, 1, 1, 2),
			result.Fail,
			0,
		},
		{
			"proof needs one run",
			aggregateObjective(greatest, "fencings", opLess, 1),
			runsWithValues("fencings", 2),
			result.Fail,
			0,
		},
		{
			"none at all, of few",
			aggregateObjective(greatest, "fencings", opLess, 1),
			identicalRuns("fencings", 20, 0),
			result.Inconclusive,
			29,
		},
		{
			"too few",
			aggregateObjective(greatest, "fencings", opLess, 9),
			runsWithValues("fencings", 1, 2, 3),
			result.Inconclusive,
			6,
		},
		{
			"a maximum that shall be high, seen",
			aggregateObjective(greatest, "fencings", opGreater, 1),
			runsWithValues("fencings", 1, 2),
			result.Pass,
			0,
		},
		{
			"not seen",
			aggregateObjective(greatest, "fencings", opGreater, 5),
			runsWithValues("fencings", 1, 2, 3, 1, 2, 3),
			result.Fail,
			0,
		},
		{
			"not seen in few",
			aggregateObjective(greatest, "fencings", opGreater, 5),
			runsWithValues("fencings", 1, 2),
			result.Inconclusive,
			6,
		},
		{
			"a maximum that is one value",
			aggregateObjective(greatest, "fencings", opEqual, 2),
			identicalRuns("fencings", 6, 2),
			result.Pass,
			0,
		},
		{
			"a maximum beyond it",
			aggregateObjective(greatest, "fencings", opEqual, 2),
			runsWithValues("fencings", 1, 2, 3),
			result.Fail,
			0,
		},
		{
			"a minimum",
			aggregateObjective(least, "consumers.time", opGreaterEqual, 1),
			runsWithValues("consumers.time", 2, 3, 4, 5, 6, 7),
			result.Pass,
			0,
		},
		{
			"a minimum below",
			aggregateObjective(least, "consumers.time", opGreaterEqual, 3),
			runsWithValues("consumers.time", 2, 3, 4, 5, 6, 7),
			result.Fail,
			0,
		},
		{
			"nothing",
			aggregateObjective(greatest, "lag.drain", opLess, 1),
			runsWithValues("lag.drain", math.NaN()),
			result.NoData,
			0,
		},
	})
}

func TestObjectivesOnQuantilesOverRuns(t *testing.T) {
	t.Parallel()
	runVerdictCases(t, []verdictCase{
		{
			"the median",
			aggregateObjective(scenario.AggregateMedian, "produce.stall", opLess, 10),
			runsWithValues("produce.stall", 1, 2, 3, 4, 5, 6, 7, 8),
			result.Pass,
			0,
		},
		{
			"the median straddles",
			aggregateObjective(scenario.AggregateMedian, "produce.stall", opLess, 5),
			runsWithValues("produce.stall", 1, 2, 3, 4, 5, 6, 7, 8),
			result.Inconclusive,
			someRuns,
		},
		{
			// An upper confidence bound on the p99 over n runs needs 0.99^n ≤ 0.025, so n must be
			// at least 368.
			"a high quantile of few",
			quantileObjective(0.99, "produce.stall", opLess, 60),
			identicalRuns("produce.stall", 20, 12),
			result.Inconclusive,
			368,
		},
		{
			"a high quantile that is too high anyway",
			quantileObjective(0.95, "produce.stall", opLess, 60),
			identicalRuns("produce.stall", 20, 70),
			result.Fail,
			0,
		},
	})
}

func TestObjectivesOnDistributions(t *testing.T) {
	t.Parallel()
	var runs []*resulttest.RunBuilder
	for i := range 20 {
		d := int64(i) * 1e6
		runs = append(runs, resulttest.NewRunBuilder().WithDistribution("produce.latency", 10e6+d, 20e6+d, 100e6+d))
	}
	runVerdictCases(t, []verdictCase{
		{"no aggregate", objectiveWithoutAggregate("produce.latency", opLess, 1), runs, result.NoData, 0},
		{"its mean", aggregateObjective(scenario.AggregateMean, "produce.latency", opLess, 0.06), runs, result.Pass, 0},
		{
			"its median",
			aggregateObjective(scenario.AggregateMedian, "produce.latency", opLess, 0.05),
			runs,
			result.Pass,
			0,
		},
		{"its p99", quantileObjective(0.99, "produce.latency", opLess, 0.1), runs, result.Fail, 0},
		{
			"its maximum",
			aggregateObjective(scenario.AggregateMax, "produce.latency", opLess, 0.12),
			runs,
			result.Pass,
			0,
		},
		{
			"its minimum",
			aggregateObjective(scenario.AggregateMin, "produce.latency", opGreater, 0.02),
			runs,
			result.Fail,
			0,
		},
		{"no share of it", probabilityObjective("produce.latency", opLess, 1, opGreater, 0.5), runs, result.NoData, 0},
		{"of few runs", quantileObjective(0.99, "produce.latency", opLess, 0.2), runs[:5], result.Inconclusive, 6},
		{"of few runs, far within", quantileObjective(0.99, "produce.latency", opLess, 9), runs[:5], result.Pass, 0},
		{
			"of none",
			quantileObjective(0.5, "produce.latency", opLess, 9),
			[]*resulttest.RunBuilder{resulttest.NewRunBuilder().WithDistribution("produce.latency")},
			result.NoData,
			0,
		},
	})
}

func TestProbabilityObjectives(t *testing.T) {
	t.Parallel()
	runVerdictCases(t, []verdictCase{
		{
			"none of 20 is at most 16.84 %",
			probabilityObjective("records.lost.acked", opGreater, 0, opLessEqual, 0.17),
			runsWithLoss(20, 1000),
			result.Pass,
			0,
		},
		// Showing that a probability is at most 1e-6 takes ln 0.025 / ln(1 − 1e-6) = 3.69 million
		// runs.
		{
			"a rare event",
			probabilityObjective("records.lost.acked", opGreater, 0, opLessEqual, 1e-6),
			runsWithLoss(20, 1000),
			result.Inconclusive,
			3_700_000,
		},
		{
			"never cannot be shown",
			probabilityObjective("records.lost.acked", opGreater, 0, opLessEqual, 0),
			runsWithLoss(20, 1000),
			result.Inconclusive,
			0,
		},
		// The 95 % interval for 19 of 20 runs is 75.13 … 99.87 %.
		{
			"too often",
			probabilityObjective("fencings", opGreater, 0, opLess, 0.7),
			append(identicalRuns("fencings", 19, 1), identicalRuns("fencings", 1, 0)...),
			result.Fail,
			0,
		},
		{
			"perhaps",
			probabilityObjective("fencings", opGreater, 0, opLess, 0.9),
			append(identicalRuns("fencings", 19, 1), identicalRuns("fencings", 1, 0)...),
			result.Inconclusive,
			someRuns,
		},
		{
			"gaps are left out",
			probabilityObjective("lag.drain", opLess, 5, opGreater, 0.1),
			runsWithValues("lag.drain", 1, 1, 1, math.NaN()),
			result.Pass,
			0,
		},
		{
			"loss.probability itself",
			objectiveWithoutAggregate("loss.probability", opLess, 0.1),
			runsWithLoss(20, 1000),
			result.Inconclusive,
			36,
		},
	})
}

func TestObjectivesOnRatios(t *testing.T) {
	t.Parallel()
	var varied, alwaysAvailable []*resulttest.RunBuilder
	for i := range 6 {
		varied = append(varied, resulttest.NewRunBuilder().WithRatio("produce.availability", 90+float64(i), 100))
		alwaysAvailable = append(alwaysAvailable,
			resulttest.NewRunBuilder().WithRatio("produce.availability", 100, 100))
	}
	runVerdictCases(t, []verdictCase{
		{"pooled", objectiveWithoutAggregate("produce.availability", opGreater, 0.9), varied, result.Pass, 0},
		{"pooled, beyond", objectiveWithoutAggregate("produce.availability", opGreater, 0.95), varied, result.Fail, 0},
		{
			"always available",
			objectiveWithoutAggregate("produce.availability", opGreaterEqual, 0.999),
			alwaysAvailable,
			result.Pass,
			0,
		},
		{
			"always available, of few",
			objectiveWithoutAggregate("produce.availability", opGreaterEqual, 0.999),
			alwaysAvailable[:3],
			result.Inconclusive,
			6,
		},
	})
}

func TestStoredResultIsEvaluatedWithoutQuantileSketches(t *testing.T) {
	t.Parallel()
	var runs []*resulttest.RunBuilder
	for i := range 8 {
		runs = append(
			runs, resulttest.NewRunBuilder().WithDistribution("produce.latency", int64(i+1)*
				1e6).WithValue("produce.stall", float64(i)),
		)
	}
	var file strings.Builder
	if err := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), runs...).WriteJSON(&file); err != nil {
		t.Fatal(err)
	}
	set, err := result.Read(strings.NewReader(file.String()))
	if err != nil {
		t.Fatal(err)
	}
	got := objectives.Evaluate(set, &scenario.Spec{Objectives: []scenario.Objective{
		objectiveWithoutAggregate("produce.stall", opLess, 10),
		aggregateObjective(scenario.AggregateMax, "produce.latency", opLess, 1),
		aggregateObjective(scenario.AggregateMean, "produce.latency", opLess, 1),
		quantileObjective(0.99, "produce.latency", opLess, 1),
		quantileObjective(0.77, "produce.latency", opLess, 1),
	}})
	want := []result.Verdict{result.Pass, result.Pass, result.Pass, result.Inconclusive, result.NoData}
	for i := range want {
		if got[i].Verdict != want[i] {
			t.Errorf("objective %d: %v (%s), want %v", i, got[i].Verdict, got[i].Words, want[i])
		}
	}
	var words explanations
	words.add("a stored quantile", &got[3])
	words.add("another quantile", &got[4])
	words.checkGolden(t)
}

func TestExitCodes(t *testing.T) {
	t.Parallel()
	withVerdicts := func(verdicts ...result.Verdict) (out []result.ObjectiveResult) {
		for _, v := range verdicts {
			out = append(out, result.ObjectiveResult{Verdict: v})
		}
		return out
	}
	for _, c := range []struct {
		objectives []result.ObjectiveResult
		want       int
	}{
		{nil, 0},
		{withVerdicts(result.Pass, result.Pass), 0},
		{withVerdicts(result.Pass, result.Inconclusive), 98},
		{withVerdicts(result.NoData, result.Pass), 98},
		{withVerdicts(result.Inconclusive, result.Fail, result.Pass), 99},
		{withVerdicts(result.Fail, result.NoData), 99},
		{make([]result.ObjectiveResult, 1), 98}, // An objective without a verdict gives the inconclusive exit code.
	} {
		if got := objectives.ExitCode(c.objectives); got != c.want {
			t.Errorf("exit code of %v = %d, want %d", c.objectives, got, c.want)
		}
	}
}

// The yearly model's interval comes from its simulated incidents, so more runs cannot narrow it.
func TestYearlyLossDoesNotAskForMoreRuns(t *testing.T) {
	t.Parallel()
	set := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), runsWithLoss(20, 1000)...)
	set.Years = &result.YearlyResult{}
	spec := specWithCrash(objectiveWithoutAggregate("durability.acked.nines", opGreaterEqual, 5))
	got := objectives.Evaluate(set, spec)[0]
	if got.Verdict != result.Inconclusive || got.Needs != 0 {
		t.Errorf("%v, needs %d runs: %s", got.Verdict, got.Needs, got.Words)
	}
	var words explanations
	words.add("no loss in 20 years", &got)
	words.checkGolden(t)
}

func TestOneViolationRefutesZero(t *testing.T) {
	t.Parallel()
	const metric = "under_min_isr.time"
	once := runsWithValues(metric, 0, 17, 0)
	isZero := objectiveWithoutAggregate(metric, opEqual, 0)
	runVerdictCases(t, []verdictCase{
		{"one of three runs", isZero, once, result.Fail, 0},
		{"the only run", isZero, runsWithValues(metric, 17), result.Fail, 0},
		{"two equal runs", isZero, identicalRuns(metric, 2, 17), result.Fail, 0},
		{
			"a mean of at most 0",
			aggregateObjective(scenario.AggregateMean, metric, opLessEqual, 0),
			once,
			result.Fail,
			0,
		},
		{"a probability of 0", probabilityObjective(metric, opGreater, 0, opEqual, 0), once, result.Fail, 0},
		{"no violation", isZero, identicalRuns(metric, 6, 0), result.Pass, 0},
		{"a limit above 0", objectiveWithoutAggregate(metric, opLessEqual, 1), once, result.Inconclusive, someRuns},
	})
}
