package fixes

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/worstcase"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A safeguard is a stage of SearchDurability. No row that deletes data, such as a shorter retention, has one.
type safeguard uint8

// The safeguards of acknowledged records, and then those of records that a producer fails to send.
const (
	safeWrites safeguard = iota + 1
	saferReplicas
	flushedWrites
	longerRetries
	durableSource
)

// maxRemovals is the number of tests that look for a change that a fix does not need.
const maxRemovals = 2

const humanErrorAdvice = "replication alone cannot meet the limit, because a human error that wipes disks " +
	"misses it by itself. Keep a copy outside the cluster"

// A durabilitySearch looks for one fix for all missed objectives on the year and the worst case.
type durabilitySearch struct {
	*search
	missed, judged []int // indexes of objectives
	topics         []int // those whose loss must fall
	// isOutOfReach is true if a human error alone misses the objectives, so that a fix can only remove most of the loss.
	isOutOfReach bool
}

// A safeguardTest is a scenario with some safeguards, each of which builds on the earlier ones.
type safeguardTest struct {
	steps   []*step
	variant *variant
}

// SearchDurability returns one fix for the missed objectives on the losses of the year and the worst case, except for
// those that are listed as met. The outcomes are indexed like the objectives, and empty for all others.
func SearchDurability(
	ctx context.Context, rerunner *rerun.Rerunner, spec *scenario.Spec, set *result.Set, met []string,
) ([]Outcome, error) {
	s := &durabilitySearch{
		search: &search{rerunner: rerunner, spec: spec, set: set, original: originalVariant(spec, set)},
	}
	isMissed := func(o *result.ObjectiveResult) bool {
		return o.IsBeyondLimit() && len(countedLosses(o)) > 0 && !slices.Contains(met, o.Expression)
	}

	outcomes := make([]Outcome, len(set.Objectives))
	var improvable []int
	for _, i := range s.analysedObjectives(isMissed) {
		o := &set.Objectives[i]
		harm := s.harmOfHumanError(o)
		if !(harm > harmOf(o, o.Limit)) {
			s.missed = append(s.missed, i)
			continue
		}

		outcomes[i].NoFix = &result.NoFix{Advice: humanErrorAdvice}
		if harm < (1-majorGain)*harmOf(o, o.Observed) {
			improvable = append(improvable, i)
		}
	}
	if len(s.missed) == 0 {
		s.missed = improvable
		s.isOutOfReach = true
	}
	if len(s.missed) == 0 {
		return outcomes, nil
	}

	outcome, err := s.findFix(ctx)
	if s.isOutOfReach && outcome.Cures == nil {
		return outcomes, err
	}
	for _, i := range s.missed {
		outcomes[i] = outcome
	}
	return outcomes, err
}

// findFix adds stages of safeguards until the objectives pass, and then removes those that are not needed.
func (s *durabilitySearch) findFix(ctx context.Context) (Outcome, error) {
	// A safeguard loses no more acknowledged records, but it can stall writes.
	s.judged = s.analysedObjectives(func(o *result.ObjectiveResult) bool {
		return o.IsBeyondLimit() || !countsOnlyAckedRecords(o)
	})
	s.topics = s.topicsAtRisk()

	best, tried, err := s.addStages(ctx)
	if err == nil && best != nil {
		best, err = s.removeNeedless(ctx, best)
	}
	if err != nil {
		return Outcome{}, err
	}
	if best == nil {
		return Outcome{NoFix: &result.NoFix{Tried: tried}}, nil
	}

	if err := s.testOwnRuns(ctx, best.variant); err != nil {
		return Outcome{}, err
	}
	if s.failsMetObjective(best.variant) {
		advice := "none found. This change helps, but fails another objective: " + describeActions(best.steps)
		return Outcome{NoFix: &result.NoFix{Advice: advice}}, nil
	}
	return Outcome{Cures: []result.Fix{s.describe(best)}}, nil
}

// countedLosses returns the counts of records that an objective on the year or the worst case limits, or nil.
func countedLosses(o *result.ObjectiveResult) []string {
	name, _ := result.SplitMetricName(o.Metric)
	switch d := result.DurabilityOf(o.Metric); {
	case d != nil:
		return d.Losses
	case strings.HasPrefix(name, "loss.worst."):
		return result.LossMeasureOf(name).CountedMetrics()
	case name == metricname.LossProbability:
		return result.AckedDurability.Losses
	case isLoss(name), name == metricname.RecordsTruncated:
		return []string{name}
	}
	return nil
}

func countsOnlyAckedRecords(o *result.ObjectiveResult) bool {
	losses := countedLosses(o)
	return len(losses) == 1 && countsAckedLoss(rerun.Measure{Metric: losses[0]})
}

// harmOf converts a figure of an objective to a number that grows with the lost records.
func harmOf(o *result.ObjectiveResult, figure float64) float64 {
	switch {
	case o.Unit == "nines":
		return math.Pow(10, -figure)
	case result.DurabilityOf(o.Metric) != nil:
		return 1 - figure
	}
	return figure
}

// harmOfHumanError returns the part of an objective's harm that is due to the fleet's human error.
func (s *durabilitySearch) harmOfHumanError(o *result.ObjectiveResult) float64 {
	year, name := s.set.Source(o.Metric)
	without, found := year.NinesByHumanError(name, false)
	if !found {
		return 0
	}
	return harmOf(o, o.Observed) - harmOf(o, without.Mean)
}

// topicsAtRisk returns the topics that the missed objectives name, or else those that lose the most. The others
// together use at most half of a limit.
func (s *durabilitySearch) topicsAtRisk() (topics []int) {
	for _, objective := range s.missed {
		o := &s.set.Objectives[objective]
		losses := make([]float64, len(s.spec.Topics))
		for i, labels := range tally.TopicLabels(s.spec) {
			losses[i] = s.lossOfTopic(o, i, labels)
		}
		order := lists.Indexes(len(losses))
		slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(losses[b], losses[a]) })

		rest := stats.Sum(losses)
		allowed := rest * harmOf(o, o.Limit) / harmOf(o, o.Observed) / 2
		for _, i := range order {
			if losses[i] > 0 && !(rest <= allowed) {
				topics = append(topics, i)
				rest -= losses[i]
			}
		}
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

func (s *durabilitySearch) lossOfTopic(o *result.ObjectiveResult, topic int, labels string) (records float64) {
	name := s.spec.Topics[topic].Name
	analysis, metric := scenario.AnalysisOf(o.Metric)
	if named, found := result.LabelValue(metric, "topic"); found && named != name {
		return 0
	}
	if named, found := result.LabelValue(metric, "producer"); found &&
		!s.spec.TopicsReceivingRecords(func(i int) bool { return s.spec.Producers[i].Name == named })[topic] {
		return 0
	}

	if w := s.set.WorstCaseOf(analysis); w != nil {
		if records, _ = w.LossOfTopic(labels, result.LossMeasureOf(metric)); math.IsNaN(records) {
			return 0
		}
		return records
	}
	year, _ := s.set.Source(o.Metric)
	for _, loss := range countedLosses(o) {
		records += year.MeanOrZero(loss + labels)
	}
	return records
}

// stages returns the safeguards for the kinds of loss that the missed objectives count.
func (s *durabilitySearch) stages() (all []safeguard) {
	counted := lists.FlatMap(s.missed, func(i int) []string { return countedLosses(&s.set.Objectives[i]) })
	isAcked := func(name string) bool { return countsAckedLoss(rerun.Measure{Metric: name}) }

	switch {
	case !slices.ContainsFunc(counted, isAcked):
		return []safeguard{longerRetries, durableSource}
	case slices.Contains(counted, metricname.RecordsLostBuffer):
		return []safeguard{safeWrites, longerRetries, durableSource}
	}
	return []safeguard{safeWrites, saferReplicas, flushedWrites}
}

// addStages returns the first test that meets the objectives, or else the first that removes most of the loss. It
// returns nil and the changes that it has tried if there is none.
func (s *durabilitySearch) addStages(ctx context.Context) (best *safeguardTest, tried []string, err error) {
	var rows []int
	last := new(safeguardTest)
	for _, stage := range s.stages() {
		for i := range settings {
			if settings[i].safeguard == stage {
				rows = append(rows, i)
			}
		}

		t := s.apply(rows)
		if len(t.steps) == len(last.steps) {
			continue
		}
		if err := s.judge(ctx, t); err != nil {
			return nil, nil, err
		}
		if s.meetsObjectives(t) || (s.isOutOfReach && s.removesMostLoss(t)) {
			return t, nil, nil
		}
		if best == nil && s.removesMostLoss(t) {
			best = t
		}
		last = t
	}

	return best, lists.Map(last.steps, (*step).describeAction), nil
}

// removeNeedless leaves out each of the first changes of a complete fix, if the objectives still pass without it.
func (s *durabilitySearch) removeNeedless(ctx context.Context, t *safeguardTest) (*safeguardTest, error) {
	tests := 0
	for _, removed := range t.steps {
		if tests == maxRemovals || !s.meetsObjectives(t) {
			break
		}

		var rows []int
		for _, st := range t.steps {
			if st.candidate.row != removed.candidate.row {
				rows = append(rows, st.candidate.row)
			}
		}

		fewer := s.apply(rows)
		if len(fewer.steps) == 0 {
			break
		}
		if s.losesProof(t, fewer) {
			continue
		}

		tests++
		if err := s.judge(ctx, fewer); err != nil {
			return nil, err
		}
		if s.meetsObjectives(fewer) {
			t = fewer
		}
	}
	return t, nil
}

// losesProof reports whether a smaller fix can no longer prove a worst case without loss. Its search would take minutes,
// and could at best fail to find a loss. Higher limits need that search, because a bound above 0 is far too high.
func (s *durabilitySearch) losesProof(whole, fewer *safeguardTest) bool {
	return slices.ContainsFunc(s.missed, func(i int) bool {
		o := &s.set.Objectives[i]
		analysis, metric := scenario.AnalysisOf(o.Metric)
		topic, _ := result.LabelValue(metric, "topic")
		faults := analysis.SearchedFaults()

		isProven := func(t *safeguardTest) bool {
			return worstcase.RulesOutLoss(t.variant.spec, faults, topic, result.LossMeasureOf(metric))
		}
		return faults > 0 && o.Limit <= 1 && isProven(whole) && !isProven(fewer)
	})
}

// apply makes the changes of those rows of the table that suit the topics at risk.
func (s *durabilitySearch) apply(rows []int) *safeguardTest {
	t := &safeguardTest{variant: s.original}
	for _, row := range rows {
		c := newCandidate(row)
		for _, target := range s.targetsOf(c.scope, t.variant.spec) {
			target.maxDelay = math.Inf(1)
			c.addTarget(target)
		}
		if len(c.changes) == 0 {
			continue
		}

		c.initialize()
		if c.safeguard != longerRetries { // A timeout must outlast the faults. Otherwise the least change will do.
			c.top = 0
		}
		if c.prepare(t.variant) && c.class != result.WeakeningFix {
			r := &round{search: s.search, from: t.variant, goal: new(goal)}
			t.variant = c.variants[c.top]
			t.steps = append(t.steps, &step{round: r, candidate: c, rung: c.top, variant: t.variant})
		}
	}
	return t
}

// targetsOf returns the producers that write or forward the records of the topics at risk, every topic that these
// records reach, or its cluster.
func (s *durabilitySearch) targetsOf(sc scope, spec *scenario.Spec) (all []*target) {
	isAtRisk := func(producer int) bool {
		return slices.ContainsFunc(spec.Producers[producer].TopicIndexes(), func(topic int) bool {
			return slices.Contains(s.topics, topic)
		})
	}
	for i := range spec.Producers {
		if sc == ofProducer && isAtRisk(i) {
			all = append(all, producerTarget(spec, &spec.Producers[i]))
		}
	}

	reached := spec.TopicsReceivingRecords(isAtRisk)
	for i := range spec.Groups {
		g := &spec.Groups[i]
		if sc == ofProducer && g.Writer != nil &&
			slices.ContainsFunc(g.Topics, func(t int) bool { return reached[t] }) {
			all = append(all, producerTarget(spec, g.Writer))
		}
	}
	for i, isReached := range reached {
		if isReached && sc == ofTopic {
			all = append(all, topicTarget(spec, i))
		} else if isReached && sc == ofCluster {
			all = append(all, clusterTarget(spec, spec.Topics[i].Cluster))
		}
	}
	return all
}

func (s *durabilitySearch) judge(ctx context.Context, t *safeguardTest) (err error) {
	ctx = progress.NextPart(ctx)
	defer progress.Finish(ctx)
	t.variant.analyses, err = s.rerunner.JudgeAnalyses(ctx, t.variant.spec, s.judged)
	return err
}

func (s *durabilitySearch) meetsObjectives(t *safeguardTest) bool {
	return !slices.ContainsFunc(s.missed, func(i int) bool {
		after := t.variant.verdictOn(i)
		return after.IsBeyondLimit() || after.Verdict == result.NoData
	})
}

func (s *durabilitySearch) removesMostLoss(t *safeguardTest) bool {
	o := &s.set.Objectives[s.missed[0]]
	return harmOf(o, t.variant.verdictOn(s.missed[0]).Observed) <= (1-majorGain)*harmOf(o, o.Observed)
}

// testOwnRuns simulates the scenario's own runs with a fix, or a few of them, for its effect on their objectives.
func (s *durabilitySearch) testOwnRuns(ctx context.Context, v *variant) error {
	if s.set.Years != nil {
		return nil
	}
	if err := s.rerunner.Start(ctx, 0); err != nil {
		return err
	}
	if r := (&round{search: s.search}); !r.runInFull(ctx, v) {
		r.extend(ctx, v, rerun.BatchSize)
	}
	return ctx.Err()
}

func (st *step) describeAction() string { return st.candidate.describeAction(st.rung) }

func describeActions(steps []*step) string {
	parts := []string{steps[0].describeAction()}
	for i, st := range steps[1:] {
		separator := ", and "
		if hasConflict(steps[i].candidate.overridesAt(steps[i].rung), st.candidate.overridesAt(st.rung)) {
			separator = ". Then " // The step starts from a value that the previous one has set.
		}
		parts = append(parts, separator, st.describeAction())
	}

	_, addition := describeAddedBrokers(steps[0].round.from.spec, steps[len(steps)-1].variant.spec)
	return strings.Join(parts, "") + addition
}

// describe returns all changes of a test as one fix.
func (s *durabilitySearch) describe(t *safeguardTest) result.Fix {
	v := t.variant
	o := &s.set.Objectives[s.missed[0]]
	after := v.verdictOn(s.missed[0])
	fix := result.Fix{
		Setting: describeActions(t.steps), Overrides: flagsOf(s.spec, v), StepNumber: 1,
		Class:       rankOfSeries(t.steps).class(),
		Improvement: describeAnalysedEffect(o, after) + s.describeObjectives(t.steps),
		Effect: &result.FixEffect{
			Metric:  result.BaseName(o.Metric),
			Subject: o.Metric, Statistic: "mean", Runs: len(v.runs),
			ValueBeforeFix: result.Figure(o.Observed), ValueAfterFix: result.Figure(after.Observed),
			PredictionInterval: [2]result.Figure{result.UnknownFigure(), result.UnknownFigure()},
			FailsObjective:     !s.meetsObjectives(t), MetObjectives: s.metObjectives(v),
		},
	}
	fix.NeedsHardware = fix.Class == result.PaidFix
	if s.isOutOfReach && fix.Effect.FailsObjective {
		fix.Improvement = joinSentences(fix.Improvement, format.Capitalize(humanErrorAdvice))
	}

	var sentences []string
	for _, st := range t.steps {
		_, tradeOffs, namedKeys := st.candidate.describe(st.rung, s.spec, v.spec)
		if len(sentences) > 0 {
			tradeOffs = lists.Map(tradeOffs, format.Capitalize)
		}
		sentences = append(sentences, tradeOffs...)
		sentences = append(sentences, st.candidate.describeFurtherFlags(st.rung, fix.Overrides, namedKeys))
	}
	if len(v.runs) > 0 {
		whole := *t.steps[0]
		whole.variant = v
		fix.Effect.SideEffects = s.findSideEffects(v.asReported(), rerun.Measure{})
		sentences = append(sentences, describeAckLatency(&whole), describeSideEffects(fix.Effect.SideEffects))
	}
	if price := clusterPriceOf(s.spec, v.spec); price >= 1 {
		fix.USDPerMonth = math.Round(price)
		sentences = append(sentences, "Cost: "+describeClusterPrice(price))
	}

	// Each step that adds replicas names all added brokers.
	fix.TradeOff = joinSentences(lists.Distinct(sentences)...)
	return fix
}

// describeAnalysedEffect states the figure of an objective on the year or the worst case after a fix.
func describeAnalysedEffect(o, after *result.ObjectiveResult) string {
	analysis, name := scenario.AnalysisOf(o.Metric)
	figureOf := func(r *result.ObjectiveResult) string {
		return format.AtLeastIf(r.IsLowerBound, format.ApproximateQuantity(r.Observed, o.Unit))
	}
	switch {
	case o.Unit == "nines":
		return fmt.Sprintf("the nines rise from %s to %s", objectives.FormatRoundedNines(o.Observed, false),
			objectives.FormatRoundedNines(after.Observed, false))
	case analysis.SearchedFaults() > 0:
		name = "the worst loss"
	}
	return fmt.Sprintf("%s goes from %s to %s", name, figureOf(o), figureOf(after))
}
