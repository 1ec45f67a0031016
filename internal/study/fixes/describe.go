package fixes

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// describeSeries converts steps to fixes. Each fix has the flags of the earlier ones too.
func (s *search) describeSeries(series []*step) (all []result.Fix) {
	for i, st := range series {
		m := st.measureOf()
		c := st.candidate
		setting, sentences, namedKeys := c.describe(st.rung, st.round.from.spec, st.variant.spec)
		fix := result.Fix{
			Setting: setting, Overrides: flagsOf(s.spec, st.variant), StepNumber: i + 1,
			Class: rankOfSeries(series[:i+1]).class(), Effect: s.measureEffect(st, m),
			NeedsHardware: rankOfSeries(series[:i+1])&costsMoney != 0,
		}

		if st.remainder != "" { // The benefit would claim too much.
			fix.Setting = fix.Headline()
		}
		if i > 0 {
			fix.Setting = "in addition, " + fix.Setting
		}
		fix.Improvement = describeEffect(fix.Effect, m, s.describeTestRuns(st, m)) + describePreventedLoss(st, m)

		furtherFlags := c.describeFurtherFlags(st.rung, fix.Overrides, namedKeys)
		sentences = append(sentences, furtherFlags, describeAckLatency(st), describeDependency(st))
		if c.class == result.PaidFix {
			sentences = append(sentences, cmp.Or(describeCost(st), s.describeConsumerHours(st)))
		}
		if fix.NeedsHardware {
			total := costOf(s.original, st.variant)
			fix.USDPerMonth = max(0, math.Round(total.clusterPrice+total.podPrice))
		}
		sentences = append(sentences, describeAggregationCosts(st))

		if i == len(series)-1 {
			fix.Effect.RunsNeeded = s.runsNeededToPass(st.variant)
			fix.Effect.Caveat = s.describeCaveats(series)
			fix.Improvement = joinSentences(fix.Improvement+s.describeObjectives(series), fix.Effect.Caveat)
			sentences = append(sentences, describeSideEffects(fix.Effect.SideEffects))
			if st.variant.isQuick {
				sentences = append(sentences, "Its effect on latency was not simulated")
			}
		}
		if st.remainder != "" {
			fix.Improvement += ". " + st.remainder
		}

		fix.TradeOff = joinSentences(sentences...)
		all = append(all, fix)
	}
	return all
}

func joinSentences(sentences ...string) string {
	return strings.Join(slices.DeleteFunc(sentences, func(text string) bool { return text == "" }), ". ")
}

// describeFurtherFlags returns a sentence about the keys that a change sets besides its main one, or "". It omits those
// that were redundant and are not among the fix's flags, and the described ones, which the fix's text has. It gives
// a value only if all targets share it.
func (c *candidate) describeFurtherFlags(rung int, flags, described []string) string {
	var keys []string
	valuesByKey := map[string][]string{}
	for i := range c.changes {
		edit := &c.changes[i]
		for _, key := range c.namedKeys {
			described = lists.AppendNew(described, edit.target.vocabulary().Cite(key))
		}

		for k, o := range edit.row.overridesFor(edit.target, edit.valueAt(rung)) {
			key := edit.target.keyOf(o)
			isKept := func(flag string) bool { return strings.HasSuffix(flag, "."+key+"="+o.Value) }
			switch {
			case k == 0:
				described = lists.AppendNew(described, key)
			case !slices.Contains(valuesByKey[key], o.Value) && slices.ContainsFunc(flags, isKept):
				valuesByKey[key] = append(valuesByKey[key], o.Value)
				if len(valuesByKey[key]) == 1 {
					keys = append(keys, key)
				}
			}
		}
	}

	return describeKeys(slices.DeleteFunc(keys, func(key string) bool { return slices.Contains(described, key) }),
		valuesByKey)
}

// describeKeys returns the sentence of describeFurtherFlags.
func describeKeys(keys []string, valuesByKey map[string][]string) string {
	if len(keys) == 0 {
		return ""
	}
	items := slices.Clone(keys)
	for i, key := range keys {
		if values := valuesByKey[key]; len(values) == 1 {
			items[i] += "=" + values[0]
		}
	}
	return "The fix also sets " + format.List(items)
}

// describe returns the change at a rung, followed by a colon and its benefit, and the trade-off. Both name the
// brokers that come with a higher replication factor. namedKeys are the further keys that they mention.
func (c *candidate) describe(rung int, before, after *scenario.Spec) (text string, tradeOffs, namedKeys []string) {
	text = c.describeAction(rung)
	tradeOffs = []string{c.describeTradeOff()}
	namedKeys = slices.Clone(c.namedKeys)

	brokers, addition := describeAddedBrokers(before, after)
	addsReplicas := setsKey(c.overridesAt(rung), "replication_factor")
	if brokers > 0 && addsReplicas {
		namedKeys = append(namedKeys, "brokers", "racks")
		text += addition
		tradeOffs = append(tradeOffs, "You also run and pay for "+format.Count(brokers, "more broker"))
	}

	if addsReplicas && c.tradeOff != extraReplica {
		tradeOffs = append(tradeOffs, "Another replica needs a reassignment, and more disk space")
	}

	if c.benefit != "" {
		text += ": " + c.benefit
	}
	return text, tradeOffs, namedKeys
}

// describeAddedBrokers returns the brokers that a fix adds, and a clause for its action, which is empty if there are none.
func describeAddedBrokers(before, after *scenario.Spec) (brokers int, clause string) {
	racks := 0
	for i := range before.Clusters {
		was := &before.Clusters[i]
		is := &after.Clusters[i]
		brokers += len(is.InitialBrokers()) - len(was.InitialBrokers())
		racks += len(is.Racks()) - len(was.Racks())
	}
	if brokers <= 0 {
		return 0, ""
	}

	clause = ", and add " + format.Count(brokers, "broker")
	if racks > 0 {
		clause += " in " + format.Count(racks, "new "+result.RackNounOf(before))
	}
	return brokers, clause
}

func (c *candidate) describeAction(rung int) string {
	const maxActions = 2
	if c.halves != nil {
		return c.halves[0].describeAction(rung) + ", and " + c.halves[1].describeAction(rung)
	}

	var actions []string
	namesByAction := map[string][]string{}
	for i := range c.changes {
		action := c.changes[i].fillIn(rung)
		if namesByAction[action] == nil {
			actions = append(actions, action)
		}
		namesByAction[action] = append(namesByAction[action], c.changes[i].target.name)
	}

	first := c.changes[0].target
	if first.name == "" {
		return strings.NewReplacer(" for {target}", "", " of {target}", "").Replace(actions[0])
	}

	var clauses, others []string
	for i, action := range actions {
		names := slices.Sorted(slices.Values(namesByAction[action]))
		if i > 0 && len(actions) > maxActions {
			others = append(others, names...)
			continue
		}

		targets := format.Names(first.noun, names)
		if len(names) == 1 {
			action = strings.ReplaceAll(action, "{name}", names[0])
		}
		clauses = append(clauses, strings.NewReplacer("{target}", targets, "{name}", targets).Replace(action))
	}

	if len(others) > 0 {
		clauses = append(clauses, "likewise for "+format.Names(first.noun, slices.Sorted(slices.Values(others))))
	}
	return strings.Join(clauses, ", and ")
}

// fillIn returns the action for one change, with the placeholders for its target left in.
func (c *change) fillIn(rung int) string {
	v := c.valueAt(rung)
	action := c.row.action
	switch {
	case c.row.actionFor != nil:
		action = c.row.actionFor(c.target)
	case action != "":
	case v.text != "":
		action = "set {key}={to} for {target}"
	case v.number > c.from:
		action = "raise {key} from {from} to {to} for {target}"
	default:
		action = "lower {key} from {from} to {to} for {target}"
	}

	key := strings.TrimPrefix(c.target.keyFor(c.row.key), "config.")
	bound := "the autoscaler's "
	if g := c.target.group; g != nil && g.Autoscaler != nil {
		if name, isBound := strings.CutPrefix(key, "autoscaler."); isBound {
			key = cmp.Or(autoscalerKeyNames()[g.Autoscaler.Kind][name], bound+name)
		}
	}

	t := c.target
	row := c.row
	return strings.NewReplacer("{key}", key, "{from}", t.describeValue(row.key, row.unit, value{number: c.from}),
		"{to}", t.describeValue(row.key, row.unit, v),
		"{members}", t.describeGroupSize(v.number)).Replace(t.vocabulary().Fill(action))
}

// setsAcks reports whether a candidate changes the acks of a producer at a rung.
func (c *candidate) setsAcks(rung int) bool {
	all := c.overridesAt(rung)
	return slices.ContainsFunc(c.changes, func(x change) bool { return x.target.isSetBy(all, "config.acks") })
}

func (c *candidate) describeTradeOff() string {
	text := c.tradeOff
	if c.acksTradeOff != "" && c.setsAcks(c.top) {
		text = c.changes[0].target.vocabulary().Fill(c.acksTradeOff)
	}
	if c.weakens == "" || text == "" {
		return c.weakens + text
	}
	return c.weakens + ". " + format.Capitalize(text)
}

// describeAckLatency returns a sentence about the produce latency that a step adds by setting acks=all, or "".
// It omits a percentile that a stall dominates.
func describeAckLatency(st *step) string {
	const median, p99 = 0.5, 0.99
	c := st.candidate
	from := st.round.from
	if c.acksTradeOff == "" || !c.setsAcks(st.rung) || st.variant.isQuick || from.isQuick {
		return ""
	}

	metric := metricname.ProduceLatency
	if len(c.changes) == 1 {
		metric += metricname.OfProducer(c.changes[0].target.name)
	}

	var items []string
	add := func(name string, m rerun.Measure) {
		before, after := from.estimate(m), st.variant.estimate(m)
		if before > 0 && after > before && after < negligibleDelay {
			items = append(items, format.RoundedSeconds(after-before)+" to the "+name)
		}
	}
	add("median", rerun.MeasureOf(metric, median))
	add("p99", rerun.MeasureOf(metric, p99))

	if len(items) == 0 {
		return ""
	}
	return "This adds " + format.List(items) + " produce latency"
}

func (r *round) describeNoFix() *result.NoFix {
	tried, untried := r.describeTried()
	advice := cmp.Or(r.describeInconclusive(), adviceFor(r.sites[0]))
	if advice == "" && r.sites[0].waitsForOnlyBroker() {
		advice = "none confirmed. To keep writing while a broker is down, run at least 3 brokers and 3 controllers, " +
			"and give each topic 3 replicas"
	}
	isRuledOut := func(c *candidate) bool { return c.rejectedAction != "" && len(c.trials) == 0 }
	if i := slices.IndexFunc(r.candidates, isRuledOut); advice == "" && i >= 0 {
		advice = "none found. The platform or the version in use does not accept a change that could help: " +
			r.candidates[i].rejectedAction
	}
	if breaches := r.describeBreaches(); breaches != "" {
		advice = joinSentences(cmp.Or(advice, "none found"), breaches)
	}
	return &result.NoFix{Tried: tried, Untried: untried, Advice: advice}
}

// describeBreaches names the changes that help but fail another objective, or returns "" if there are none.
func (r *round) describeBreaches() (text string) {
	for _, c := range r.candidates {
		if c.breach != nil {
			text = joinSentences(text, fmt.Sprintf("This change helps, but then the objective %s fails: %s",
				r.set.Objectives[c.breach.objective].Expression, c.describeAction(c.breach.rung)))
		}
	}
	return text
}

// describeInconclusive names the changes that too few runs could neither confirm nor reject, after any advice for the
// application. It returns "" if there are none.
func (r *round) describeInconclusive() string {
	var actions []string
	for _, c := range r.candidates {
		if c.isInconclusive {
			actions = append(actions, c.describeAction(c.top))
		}
	}
	if len(actions) == 0 {
		return ""
	}
	text := fmt.Sprintf("%s. These changes helped in run %d, but there were too few other runs to confirm them: %s",
		cmp.Or(adviceFor(r.sites[0]), "none confirmed"), r.number+1, strings.Join(actions, "; "))
	if r.from.runCount < minRunsToReject {
		text += fmt.Sprintf(". To test them, use --runs %d or more", minRunsToReject)
	}
	return text
}

// describeTried lists the changes that a round has rejected, each at its largest value. It also counts those that
// have no result, although they are not known to be invalid, and those with a sufficient gain that was never confirmed.
func (r *round) describeTried() (tried []string, untried int) {
	for _, c := range r.candidates {
		if c.isInconclusive || c.breach != nil || c.halves != nil {
			continue
		}

		isDecided := c.isSpent && !c.isOutOfBudget
		leastGain := minGain
		if c.isLastResort() {
			leastGain = majorGain
		}
		if t := c.trials[c.top]; t != nil && t.run.Set != nil && (isDecided || !t.achieves(leastGain)) {
			tried = append(tried, c.describeAction(c.top))
		} else if !isDecided {
			untried++
		}
	}
	return tried, untried
}

// describeDependency returns a warning if a step sends more calls at once to a slow dependency.
func describeDependency(st *step) string {
	w := st.round.sites[0].wait
	g := st.candidate.changes[0].target.group
	if w == nil || g == nil || w.Parts.Of(wait.Downstream) < minShare*w.Seconds {
		return ""
	}

	i := st.variant.spec.GroupIndex(g.Name)
	threads := func(g *scenario.Group) float64 { return float64(g.MaxMembers() * g.Processing.Threads) }
	extra := "the extra calls"
	switch factor := threads(&st.variant.spec.Groups[i]) / threads(g); {
	case factor <= 1 && !st.candidate.isPaid:
		return ""
	case factor == 2:
		extra = "twice the calls"
	case factor > 1:
		extra = format.Significant(factor, 2) + " times the calls"
	}
	return "This helps only if the slow dependency can take " + extra
}

// describeCost returns a sentence about the pods and the price that a step adds, or "" if both are unknown.
func describeCost(st *step) string {
	const minPods = 0.05
	extra := costOf(st.round.from, st.variant)

	var items []string
	if extra.clusterPrice >= 1 {
		items = append(items, describeClusterPrice(extra.clusterPrice))
	}

	// describeConsumerHours covers the rest.
	if extra.pods >= minPods && (extra.podPrice >= 1 || extra.pods == math.Round(extra.pods)) {
		pods := format.Significant(extra.pods, 2) + " more pods on average"
		if extra.pods == math.Round(extra.pods) {
			pods = format.Count(int(extra.pods), "more pod")
		}
		if extra.podPrice >= 1 {
			pods += ", about " + format.Money(format.RoundSignificant(extra.podPrice, 2), "USD") +
				" per month at one core each"
		}
		items = append(items, pods)
	}

	if len(items) == 0 {
		return ""
	}
	return "Cost: " + format.List(items)
}

func describeClusterPrice(added float64) string {
	return format.Money(added, "USD") + " more per month for the cluster"
}

// describeConsumerHours returns a sentence about the running time of the consumers after a change to an autoscaled
// group. It compares with the original scenario, because users know only their current usage.
func (s *search) describeConsumerHours(st *step) string {
	const digits = 3
	hours := func(v *variant) float64 {
		seconds := v.estimate(rerun.Measure{Metric: metricname.ConsumersTime, Statistic: wait.Mean})
		return format.RoundSignificant(seconds/hour, digits)
	}

	before, after := hours(s.original), hours(st.variant)
	if t := st.candidate.changes[0].target; t.group == nil || !isAutoscaled(t) || before < 1 || after == before {
		return ""
	}

	text := fmt.Sprintf("The consumers then use %s %s instead of %s",
		format.Number(after), s.set.ConsumerHoursUnit(), format.Number(before))
	if after < before {
		text += ", because a group that catches up sooner also scales down sooner"
	}
	return text
}

// describeAggregationCosts describes how an aggregation's state and the delay of its results grow.
func describeAggregationCosts(st *step) string {
	const minGrowth, median = 1.05, 0.5
	var sentences []string
	state := rerun.MeasureOf(metricname.WindowsState, wait.Mean)
	delay := rerun.MeasureOf(metricname.WindowsDelay, median)
	if before, after := st.round.from.estimate(state), st.variant.estimate(state); after > minGrowth*before {
		sentences = append(sentences,
			"The state grows from "+format.RoundedBytes(before)+" to "+format.RoundedBytes(after))
	}
	before, after := st.round.from.estimate(delay), st.variant.estimate(delay)
	if before > 0 && after > minGrowth*before {
		sentences = append(sentences,
			"Results are final after "+format.RoundedSeconds(after)+" instead of "+format.RoundedSeconds(before))
	}
	return strings.Join(sentences, ". ")
}

func describeSideEffects(all []result.SideEffect) string {
	if len(all) == 0 {
		return ""
	}
	return "Side effect: " + format.List(lists.Map(all, func(e result.SideEffect) string {
		return fmt.Sprintf("%s rises from %s to %s", result.DescribeFigure(e.Metric, e.Statistic),
			result.FormatFigure(e.Metric, e.Before), result.FormatFigure(e.Metric, e.After))
	}))
}

// describeTestRuns names the runs behind a step's figure, and their model if the figure before it is from another.
func (s *search) describeTestRuns(st *step, m rerun.Measure) string {
	runs := format.Count(len(st.variant.runs), "test run")
	from := st.round.from

	switch {
	case s.rerunner.WindowLength > 0 && m.Definition().Kind == scenario.CountMetric:
		return runs + " of " + format.RoundedSeconds(s.rerunner.WindowLength.Seconds()) + ", scaled to the whole run"
	case s.rerunner.WindowLength > 0:
		return runs + " of " + format.RoundedSeconds(s.rerunner.WindowLength.Seconds())
	case !st.variant.hasWindows() && from.asReported().estimate(m) != from.estimate(m):
		return runs + " with less detail"
	}
	return runs
}

// describeEffect describes how a fix changes its figure, as in "writes stall for up to 2 s instead of 9 s".
func describeEffect(e *result.FixEffect, m rerun.Measure, runs string) string {
	before := result.FormatFigure(e.Metric, e.ValueBeforeFix)
	after := result.FormatFigure(e.Metric, e.ValueAfterFix)

	noun, outcome := result.DescribeCount(e.Metric)
	none := "no " + noun + " are " + outcome
	if outcome == "" {
		none = "there are no " + noun
	}

	switch {
	case isDelay(m) && m.Statistic == wait.Max:
		after = "up to " + after
		if e.ValueAfterFix < negligibleDelay && e.ValueBeforeFix >= negligibleDelay {
			after = "less than " + format.Seconds(negligibleDelay)
		}
		return fmt.Sprintf("%s %s instead of %s (%s)", describeDelayed(m), after, before, runs)
	case e.IsProvenLossless:
		return none + " (proven for these faults)"
	case noun != "" && e.ValueAfterFix == 0 && e.ValueBeforeFix < 1:
		// A fraction of a record per run would only confuse.
		return none + " in " + runs
	case noun != "":
		after += " per run"
	}

	verb := "falls"
	if e.ValueAfterFix > e.ValueBeforeFix {
		verb = "rises"
	}
	return fmt.Sprintf("%s %s from %s to %s (%s)",
		result.DescribeFigure(m.Metric, e.Statistic), verb, before, after, runs)
}

// describeDelayed returns the subject and the verb of a stall or lag.
func describeDelayed(m rerun.Measure) string {
	if group, found := result.LabelValue(m.Metric, "group"); found {
		return group + " lags by"
	}
	if m.Name() == metricname.LagTime {
		return "consumers lag by"
	}
	if topic, found := result.LabelValue(m.Metric, "topic"); found {
		return "writes to " + topic + " stall for"
	}
	return "writes stall for"
}

// describePreventedLoss returns a sentence about the lost records that a fix for another problem also prevents. It
// returns "" unless the fix prevents at least half of the loss.
func describePreventedLoss(st *step, m rerun.Measure) string {
	var before, after float64
	var runs float64
	from, v := st.round.from.asReported(), st.variant.asReported()
	for i, number := range v.numbers { // A loss in a run that was not repeated has not been prevented.
		if earlier, isKnown := from.run(number); isKnown {
			before += countIn(earlier, result.LostRecordMetricNames...)
			after += countIn(v.runs[i], result.LostRecordMetricNames...)
			runs++
		}
	}
	if isLoss(m.Metric) || countsAckedLoss(m) || before == 0 || after > before/2 {
		return ""
	}
	return ". Failed sends and other losses fall from " + format.RoundedCount(before/runs) + " to " +
		format.RoundedCount(after/runs) + " per run"
}
