package options

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/internal/check/gate"
	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// choose recommends the cheapest option that meets every objective and weakens no guarantee.
func (t *Table) choose() {
	for i := range t.Rows {
		r := &t.Rows[i]
		if r.misses = t.findMisses(r); len(r.misses) == 0 {
			r.misses = t.findShortfall(r)
		}
	}
	if rows := t.qualifiedRows(); len(rows) > 0 {
		t.Recommended = new(slices.MinFunc(rows, t.compareRows))
	}
}

func (t *Table) qualifiedRows() []int {
	return lists.Filter(lists.Indexes(len(t.Rows)), func(i int) bool {
		return len(t.Rows[i].results) > 0 && len(t.Rows[i].misses) == 0
	})
}

// compareRows orders the better row first. At the same price, that is the one that does less harm, and then today's.
func (t *Table) compareRows(i, k int) int {
	a, b := &t.Rows[i], &t.Rows[k]
	order := cmp.Or(
		trueFirst(!a.isTrade, !b.isTrade),
		trueFirst(a.IsPreferred, b.IsPreferred),
		trueFirst(a.USDPerMonth.Known(), b.USDPerMonth.Known()),
		cmp.Compare(a.USDPerMonth, b.USDPerMonth),
	)
	if order == 0 && !a.USDPerMonth.Known() {
		order = cmp.Or(cmp.Compare(a.brokerCount(), b.brokerCount()),
			cmp.Compare(math.Round(a.ConsumerHours), math.Round(b.ConsumerHours)))
	}

	for c := range t.Columns {
		if column := &t.Columns[c]; column.role == major {
			order = cmp.Or(order, trueFirst(column.isClearlyWorse(k, i), column.isClearlyWorse(i, k)))
		}
	}
	return cmp.Or(order, trueFirst(i == t.Reference(), k == t.Reference()))
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// findMisses returns a clause for each reason not to recommend a row.
func (t *Table) findMisses(r *Row) (misses []string) {
	var doubts []string
	for i := range r.results {
		switch o := &r.results[i]; {
		case o.Verdict == result.Pass || t.isBeyondSearch(o.Expression):
		case o.Verdict == result.Fail && o.Basis == result.ByOpenEnd: // Its figure may be within the limit.
			misses = append(misses, "fails "+o.Expression+render.PrefixIfAny(": ", o.Words))
		case o.Verdict == result.Fail:
			misses = append(misses, "fails "+o.Expression)
		case t.countsAgainst(o):
			doubts = append(doubts, describeDoubt(o))
		}
	}
	if len(misses) == 0 && r.Objection == "" {
		misses = doubts
	}

	isAny := func(*result.ObjectiveResult) bool { return true }
	for i := 0; t.today != nil && r.Spec != nil && i < len(t.today.Objectives); i++ {
		expression := t.today.Objectives[i].Expression
		isSame := func(o scenario.Objective) bool { return o.Expression == expression }
		if !slices.ContainsFunc(r.Spec.Objectives, isSame) && t.anyResult(expression, isAny) {
			misses = append(misses, "lacks the objective "+expression)
		}
	}

	if len(r.Weakens) > 0 && !r.isTrade {
		misses = append(misses, "weakens a guarantee for "+r.Weakens[0])
	}
	if r.Objection != "" {
		misses = append(misses, r.Objection)
	}
	return misses
}

// anyResult reports whether a condition holds for the result of an objective in any option.
func (t *Table) anyResult(expression string, matches func(*result.ObjectiveResult) bool) bool {
	for i := range t.Rows {
		if o := findObjective(t.Rows[i].results, expression); o != nil && matches(o) {
			return true
		}
	}
	return false
}

// anyHasVerdict reports whether an objective has a verdict in any option.
func (t *Table) anyHasVerdict(expression string, v result.Verdict) bool {
	return t.anyResult(expression, func(o *result.ObjectiveResult) bool { return o.Verdict == v })
}

// isBeyondSearch reports whether no option meets an objective, for a reason other than the group of the search. An option
// with fewer runs than today may pass by chance, so it does not count.
func (t *Table) isBeyondSearch(expression string) bool {
	meetsIt := func(r Row) bool {
		o := findObjective(r.results, expression)
		return o != nil && o.Verdict == result.Pass && r.Set.Replications >= t.Replications
	}
	return t.Search != nil && slices.Contains(t.Search.Unrelated, expression) && !slices.ContainsFunc(t.Rows, meetsIt)
}

// countsAgainst reports whether an objective that neither passes nor fails rules its option out.
func (t *Table) countsAgainst(o *result.ObjectiveResult) bool {
	switch {
	case t.anyHasVerdict(o.Expression, result.Pass):
		return true
	case !t.anyHasVerdict(o.Expression, result.Fail):
		isProbablyMet := func(other *result.ObjectiveResult) bool { return !isProbablyMissed(other) }
		return isProbablyMissed(o) && t.anyResult(o.Expression, isProbablyMet)
	case isProbablyMissed(o) || (o.Verdict == result.NoData && isLossMetric(o.Metric)): // acks=0 hides its losses.
		return true
	}

	// The failure of another option is no evidence against one that lacks only runs, or what today's file lacks too.
	var today *result.ObjectiveResult
	if t.TodayRow != nil {
		today = findObjective(t.Rows[*t.TodayRow].results, o.Expression)
	}
	isLikeToday := today != nil && today.Verdict == o.Verdict && today.RestsOnGuesses() == o.RestsOnGuesses()
	return o.Needs == 0 && !isLikeToday
}

// describeDoubt returns a clause on an objective that neither passes nor fails.
func describeDoubt(o *result.ObjectiveResult) string {
	switch {
	case o.Verdict == result.NoData:
		return "has no data for " + o.Expression + render.PrefixIfAny(": ", o.Words)
	case isProbablyMissed(o):
		return "probably fails " + o.Expression
	case o.Needs > 0:
		return "may meet " + o.Expression + ", but that takes --runs " + strconv.Itoa(o.Needs) + " to confirm"
	}
	return "is inconclusive on " + o.Expression + render.PrefixIfAny(": ", o.Words)
}

func isProbablyMissed(o *result.ObjectiveResult) bool {
	return o.IsMissedByEstimate || o.Withheld == result.Fail
}

// findWeakerGuarantees compares the guarantees and the load of a row with today's, by the rules of `kafkasim check`.
//
// acks=all and a higher min.insync.replicas always tolerate fewer failed brokers. Such a trade of availability for
// durability may be chosen if nothing else qualifies, provided that writes still survive one failed broker or zone. So
// may a producer that gives up sooner, which avoids stalls at the price of failed sends.
func (r *Row) findWeakerGuarantees(today *scenario.Spec) {
	if today == nil || r.Spec == nil || r.Spec == today {
		return
	}

	var weaker, stronger []guarantee.Change
	var unsafeTopics, earlierFailures []string
	for _, run := range r.runs() {
		review := gate.ReviewProposal(today, run.Spec)
		weaker = append(weaker, review.Weaker...)
		stronger = append(stronger, review.Stronger...)
		unsafeTopics = append(unsafeTopics, review.UnsafeTopics...)
		earlierFailures = append(earlierFailures, review.DescribeEarlierFailures(today, run.Spec)...)
		r.overloads = append(r.overloads, review.Overloads...)
	}

	const maxNames = 3
	describe := func(c guarantee.Change) string {
		return format.CommaList(c.AffectedTopicsAndClients, maxNames, maxNames) + ": " + c.Description
	}
	r.Weakens = lists.Distinct(slices.Concat(unsafeTopics, lists.Map(weaker, describe), earlierFailures))

	isUnacceptable := func(c guarantee.Change) bool {
		isAboutAvailability := c.Kind == guarantee.BrokerOutageTolerance || c.Kind == guarantee.RackOutageTolerance
		return !isAboutAvailability || c.Level == 0
	}
	gain, isSafer := lists.Find(stronger, guarantee.IsAboutLoss)
	if isSafer {
		r.strengthens = describe(gain)
	}
	isAcceptable := len(unsafeTopics) == 0 && !slices.ContainsFunc(weaker, isUnacceptable)
	r.isTrade = len(r.Weakens) > 0 && (isSafer || len(weaker) == 0) && isAcceptable
	r.changesLossRisk = isSafer || slices.ContainsFunc(weaker, guarantee.IsAboutLoss)
}
