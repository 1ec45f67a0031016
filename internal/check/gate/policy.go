package gate

// This file decides whether a figure that is significantly worse fails the check. Losses and nines always do.

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A ruling is how the check treats a figure that is significantly worse. Later values are stricter.
type ruling uint8

const (
	judgedByParts ruling = iota // a total whose groups, topics or producers are compared one by one
	onlyCost
	tooSmall
	judgedByObjective
	restsOnGuess
	isRegression
)

// acceptedRulings holds the start of the line that reports the figures with each ruling.
var acceptedRulings = []struct {
	ruling ruling
	prefix string
}{
	{judgedByObjective, "worse, but only an objective can fail the check: "},
	{tooSmall, "worse, but too little to fail: "},
	{onlyCost, "higher cost: "},
}

// The smallest increases that an operator would notice, in seconds. They are judgement calls: a lag is usually scraped
// no more often than every 5 s, and 50 ms is ten times the Java producer's linger.ms.
const (
	noticeableLag     = 5
	noticeableLatency = 0.05
)

// A delayRule describes a lag, stall or latency.
type delayRule struct {
	noticeable float64  // in seconds
	causes     []string // the metrics that it follows from, so that their objectives cover it too
	isOfGroups bool
}

var lagMetrics = []string{metricname.LagTime, metricname.LagRecords}

var delayRules = map[string]delayRule{
	metricname.LagTime:         {noticeableLag, lagMetrics, true},
	metricname.LagDrain:        {noticeableLag, lagMetrics, true},
	metricname.DeliveryLatency: {noticeableLatency, lagMetrics, true},
	metricname.WindowsDelay:    {noticeableLag, nil, true},
	metricname.ProduceStall:    {noticeableLag, nil, false},
	metricname.ProduceLatency:  {noticeableLatency, nil, false},
	metricname.RequestsLatency: {noticeableLatency, nil, false},
}

// repeatCounts are the records that the guarantees already allow to be repeated or reordered.
var repeatCounts = []string{
	metricname.RecordsDuplicatedProduced, metricname.RecordsDuplicatedConsumed, metricname.RecordsOutOfOrder,
}

var backlogCounts = []string{metricname.LagRecords, metricname.LagCommitted}

// ruleOn returns the strictest ruling for a row and those that duplicate it, and the row that it is for.
func (in *Input) ruleOn(analysis scenario.Analysis, r *compare.Row, rows []compare.Row) (ruling, compare.Row) {
	strictest, decisive := in.ruleOnFigure(analysis, r), *r
	for i := range rows {
		if rows[i].DuplicateOf != r.Title() {
			continue
		}
		duplicate := *r
		duplicate.Metric = rows[i].Metric
		duplicate.Statistic = rows[i].Statistic
		if ruled := in.ruleOnFigure(analysis, &duplicate); ruled > strictest {
			strictest = ruled
			decisive = duplicate
		}
	}
	return strictest, decisive
}

func (in *Input) ruleOnFigure(analysis scenario.Analysis, r *compare.Row) ruling {
	name, labels := result.SplitMetricName(r.Metric)
	switch {
	case in.isLeftToObjectives(analysis, r.Metric):
		return judgedByObjective
	case labels == "" && len(in.partLabelsOf(analysis, name)) > 0:
		return judgedByParts
	case name == metricname.ConsumersTime && len(in.objectivesOn(analysis, name))+len(in.MetricPatterns) == 0:
		return onlyCost
	case !in.isNoticeable(analysis, name, r):
		return tooSmall
	case in.restsOnGuesses(name, labels):
		return restsOnGuess
	}
	return isRegression
}

// isLeftToObjectives reports whether objectives cover a metric with its labels, and can show that it has become too high.
func (in *Input) isLeftToObjectives(analysis scenario.Analysis, metric string) bool {
	name, labels := result.SplitMetricName(metric)
	covering := lists.Filter(in.objectivesOn(analysis, name), func(o scenario.Objective) bool {
		_, own := result.SplitMetricName(o.Metric)
		return own == "" || own == labels
	})
	return !isLossOrNines(name) && len(covering) > 0 && !slices.ContainsFunc(covering, in.isUnmetInBoth)
}

func isLossOrNines(name string) bool {
	return lossKindOf(name) != nil || result.HasPrefix(name, "durability.", "loss.", "rpo.", metricname.RegionsLost)
}

// objectivesOn returns the objectives on a metric, with any labels. A delay is also covered by those on its causes,
// and in a year by those of the scenario's own runs.
func (in *Input) objectivesOn(analysis scenario.Analysis, name string) []scenario.Objective {
	all := in.objectivesOf(analysis)
	rule, isDelay := delayRules[name]
	if isDelay && analysis != scenario.OwnRuns {
		all = append(all, in.objectivesOf(scenario.OwnRuns)...)
	}
	if in.isStalledTime(analysis, name) {
		rule.causes = []string{metricname.ProduceStall}
	}

	return lists.Filter(all, func(o scenario.Objective) bool {
		own, _ := result.SplitMetricName(o.Metric)
		limitsHarm := o.Aggregate == scenario.AggregateProbability || !isDelay || !o.Op.IsLowerLimit()
		return limitsHarm && (own == name || slices.Contains(rule.causes, own))
	})
}

// isStalledTime reports whether a metric only restates the stalls. The availability of a year counts as nines.
func (in *Input) isStalledTime(analysis scenario.Analysis, name string) bool {
	return name == metricname.ProduceAvailability && in.Current.Set.OfAnalysis(analysis).Years == nil
}

// isUnmetInBoth reports whether an objective passes in neither version, so that its verdict cannot show a change.
func (in *Input) isUnmetInBoth(o scenario.Objective) bool {
	isUnmet := func(r result.ObjectiveResult) bool { return r.Expression == o.Expression && r.Verdict != result.Pass }
	return slices.ContainsFunc(in.Current.Set.Objectives, isUnmet) &&
		slices.ContainsFunc(in.Baseline.Set.Objectives, isUnmet)
}

// isNoticeable reports whether an operator would notice the change in a row. Records count by the time in which the
// producers write as many.
func (in *Input) isNoticeable(analysis scenario.Analysis, name string, r *compare.Row) bool {
	increase := float64(r.EstimateB.Value - r.EstimateA.Value)
	duration := in.Current.Spec.Duration.Seconds()
	fewestRecords := in.noticeableRecords()

	rule, isDelay := delayRules[name]
	switch {
	case isDelay:
		return increase >= rule.noticeable
	case in.isStalledTime(analysis, name):
		return -increase*duration >= noticeableLag
	case slices.Contains(backlogCounts, name):
		return increase >= fewestRecords
	case slices.Contains(repeatCounts, name):
		return increase >= fewestRecords && hasDoubled(r)
	}
	return true
}

// noticeableRecords returns the records that the producers write in noticeableLag.
func (in *Input) noticeableRecords() float64 {
	return noticeableLag * in.Current.Set.MeanOrZero(metricname.RecordsGenerated) / in.Current.Spec.Duration.Seconds()
}

// isTooFewToFail reports whether both versions repeat or reorder so few records that even a rise from 0 would pass.
// It then does not matter that the windows of one version may have missed them.
func (in *Input) isTooFewToFail(analysis scenario.Analysis, metric string) bool {
	before, after := in.resultsOf(analysis)
	return slices.Contains(repeatCounts, result.BaseName(metric)) && !after.LacksWindowsOf(before) &&
		max(before.MeanOrZero(metric), after.MeanOrZero(metric)) < in.noticeableRecords()
}

// restsOnGuesses reports whether a figure of consumers depends on a guessed rate or processing time.
func (in *Input) restsOnGuesses(name, labels string) bool {
	if !delayRules[name].isOfGroups && !slices.Contains(backlogCounts, name) &&
		name != metricname.RecordsDuplicatedConsumed {
		return false
	}

	spec := in.Current.Spec
	groups := lists.Filter(lists.Indexes(len(spec.Groups)), func(i int) bool {
		return !strings.HasPrefix(labels, "{group=") || labels == "{group="+spec.Groups[i].Name+"}"
	})
	return len(spec.FilterGuessesBehindLag(spec.LoadGuesses(), groups)) > 0
}
