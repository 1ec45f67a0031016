package gate

import (
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/stats/stratified"
)

const (
	// maxPassingLossRatio is the increase of a loss that a pass must rule out. It is 0.3 nines.
	maxPassingLossRatio = 2
	// falsePassLevel is the probability that a loss with exactly that ratio passes. A check passes only if all its
	// losses do, so the level is not divided among them.
	falsePassLevel = 0.05
	toleratedRatio = 1 + regressionTolerancePercent/100.0
)

// A lossKind is a sum of lost records that the check must settle.
type lossKind struct {
	title        string
	nines, total string // the metrics of its durability, and of the records that it is a share of
	counts       []string
}

var (
	ackedLoss = &lossKind{
		metricname.RecordsLostAcked, metricname.DurabilityAckedNines, metricname.RecordsAcked,
		[]string{metricname.RecordsLostAcked},
	}
	totalLoss = &lossKind{
		"all lost records",
		metricname.DurabilityEndToEndNines,
		metricname.RecordsGenerated,
		result.LostRecordMetricNames,
	}
	lossKinds = []*lossKind{ackedLoss, totalLoss}
)

// lossKindOf returns the narrowest kind of loss that a metric describes, or nil.
func lossKindOf(metric string) *lossKind {
	base, _ := result.SplitMetricName(metric)
	for _, k := range lossKinds {
		if base == k.nines || base+".nines" == k.nines || slices.Contains(k.counts, base) {
			return k
		}
	}
	return nil
}

type lossVerdict uint8

const (
	lossUnsettled lossVerdict = iota
	lossAcceptable
	lossBetter
	lossWorse
)

// A lossChange is the comparison of one loss with the baseline's.
type lossChange struct {
	kind    *lossKind
	labels  string
	verdict lossVerdict
}

// UnsettledLosses returns the nines of an analysis whose change needs more samples. It returns none if the check fails
// anyway because of a guarantee or another loss.
func (in *Input) UnsettledLosses(analysis scenario.Analysis) (metrics []string) {
	fails := func(f Finding) bool { return f.Severity == SeverityFailure }
	if !in.comparesFigures() || slices.ContainsFunc(in.guaranteeFindings(), fails) {
		return nil
	}
	for _, a := range in.Analyses() {
		for _, change := range in.compareLosses(a) {
			if change.verdict == lossWorse {
				return nil
			}
			if change.verdict == lossUnsettled && a == analysis {
				metrics = append(metrics, change.kind.nines+change.labels)
			}
		}
	}
	return metrics
}

// compareLosses tests the selected losses of an analysis.
func (in *Input) compareLosses(analysis scenario.Analysis) []lossChange {
	before, after := in.Baseline.Set.OfAnalysis(analysis), in.Current.Set.OfAnalysis(analysis)
	if before == nil || after == nil {
		return nil
	}
	changes := in.selectLosses(analysis, before, after)
	test := newLossTest(in.SignificanceLevel/float64(len(changes)), in.AddedRounds[analysis])
	for i := range changes {
		if c := &changes[i]; hasIncidents(before) && hasIncidents(after) {
			c.verdict = test.judgeYears(c, before, after)
		} else {
			c.verdict = test.judgeRuns(c, before, after)
		}
	}
	return changes
}

func hasIncidents(set *result.Set) bool { return set.Years != nil && set.Years.Sample != nil }

// selectLosses returns the losses to compare, without verdicts. A total makes its labelled parts unnecessary.
func (in *Input) selectLosses(analysis scenario.Analysis, before, after *result.Set) (all []lossChange) {
	_, hadAcksZero := before.ProducerAckModes() // Records without acknowledgement cannot be lost after it.
	patterns := in.patternsOf(analysis)
	for i := range after.Metrics {
		name := after.Metrics[i].Name
		_, labels := result.SplitMetricName(name)
		c := lossChange{kind: lossKindOf(name), labels: labels}
		if c.kind == nil || (c.kind == ackedLoss && hadAcksZero && before.Years == nil) ||
			!in.isSelected(patterns, name) ||
			(in.ComparisonScope == ScopePerTopic && !strings.Contains(labels, "topic=")) {
			continue
		}
		_, isInBoth := before.Metric(name)
		if isInBoth && !slices.Contains(all, c) && !slices.Contains(all, lossChange{kind: c.kind}) {
			all = append(all, c)
		}
	}
	slices.SortStableFunc(all, func(a, b lossChange) int {
		return slices.Index(lossKinds, a.kind) - slices.Index(lossKinds, b.kind)
	})
	return all
}

// A lossTest holds the error probabilities of one look at a loss.
type lossTest struct{ failLevel, passLevel float64 }

// newLossTest returns the test after some added rounds. The n-th look at the growing samples spends 1/(n(n+1)) of
// each error probability. These shares add up to 1, so the verdicts are valid however often samples are added (Lan
// and DeMets, Biometrika 70, 1983).
func newLossTest(significanceLevel float64, addedRounds int) lossTest {
	share := 1 / float64((addedRounds+1)*(addedRounds+2))
	return lossTest{failLevel: share * significanceLevel, passLevel: share * falsePassLevel}
}

// judge compares two losses. They are equivalent if now is growth times was, and may differ by the ratio tolerated.
func (t lossTest) judge(was, now result.Harm, growth, tolerated float64) lossVerdict {
	switch {
	case exceeds(now, growth*tolerated, was, t.failLevel):
		return lossWorse
	case exceeds(was, tolerated/growth, now, t.failLevel):
		return lossBetter
	case now.Mean <= 0, now.Mean == was.Mean*growth, exceeds(was, 1/(growth*maxPassingLossRatio), now, t.passLevel):
		return lossAcceptable
	}
	return lossUnsettled
}

// exceeds reports whether a is significantly more than ratio times b. It tests a - ratio × b, as in Fieller's theorem,
// so b may be 0. A cause that did no harm in either sample does not count.
func exceeds(a result.Harm, ratio float64, b result.Harm, level float64) bool {
	difference := a.Plus(-ratio, b.Estimate)
	return difference.Mean > math.Hypot(difference.Margin(level), ratio*b.BoundBeyond(a))
}

// judgeYears compares the lost shares of the records, from which the nines follow.
func (t lossTest) judgeYears(c *lossChange, before, after *result.Set) lossVerdict {
	was, _ := before.Years.Sample.Harm(c.kind.nines + c.labels)
	now, _ := after.Years.Sample.Harm(c.kind.nines + c.labels)
	growth := max(1, after.MeanOrZero(c.kind.total+c.labels)) / max(1, before.MeanOrZero(c.kind.total+c.labels))
	return t.judge(was, now, growth, math.Pow(10, ninesTolerance))
}

// judgeRuns compares the lost records of paired runs. No increase in any run passes, like no loss in any run.
func (t lossTest) judgeRuns(c *lossChange, before, after *result.Set) lossVerdict {
	was, now := c.lossesByRun(before), c.lossesByRun(after)
	isTolerated := func(a, b stratified.Observation) bool { return b.Value <= toleratedRatio*a.Value }
	switch {
	case slices.EqualFunc(was, now, isTolerated):
		return lossAcceptable
	case len(was) < 2 || len(now) < 2:
		return lossUnsettled
	}
	return t.judge(harmOfRuns(before, was), harmOfRuns(after, now), 1, toleratedRatio)
}

func (c *lossChange) lossesByRun(set *result.Set) []stratified.Observation {
	losses := make([]stratified.Observation, set.Replications)
	for run := range losses {
		losses[run].Draw = run
	}
	for _, name := range c.kind.counts {
		m, found := set.Metric(name + c.labels)
		if !found {
			continue
		}
		for run, lost := range set.Values(m) {
			if lost > 0 {
				losses[run].Value += lost
			}
		}
	}
	return losses
}

// harmOfRuns returns the mean loss of a result's runs. Those of the flow model draw from about as many samples of the
// batch model, which doubles the variance.
func harmOfRuns(set *result.Set, losses []stratified.Observation) result.Harm {
	e := stratified.MeanOf(losses)
	if len(set.Incidents) == 0 {
		return result.Harm{Estimate: e}
	}
	widened := stratified.Estimate{}.Plus(math.Sqrt2, e)
	widened.Mean = e.Mean
	return result.Harm{Estimate: widened}
}

// meanIn returns the lost records per run.
func (k *lossKind) meanIn(set *result.Set, labels string) (sum float64) {
	for _, name := range k.counts {
		sum += set.MeanOrZero(name + labels)
	}
	return sum
}
