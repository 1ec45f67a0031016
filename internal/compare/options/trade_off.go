package options

import (
	"cmp"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// A TradeOff holds the two figures between which the choice lies.
type TradeOff struct {
	X, Y           *Column
	Limit          float64 // of the objective on Y, or NaN
	IsHigherBetter bool    // for Y
}

// TradeOff returns the failed sends against the losses if the options differ in their guarantees against losses.
// Otherwise it returns the bill against the objective that separates the options, or against what differs most. It is
// nil if there is nothing to plot.
func (t *Table) TradeOff() *TradeOff {
	if t.Search == nil && slices.ContainsFunc(t.Rows, func(r Row) bool { return r.changesLossRisk }) {
		for _, analysis := range []scenario.Analysis{scenario.OneYear, scenario.OwnRuns} {
			rejected := t.Column(analysis.Label(rejectedLoss))
			for _, name := range []string{silentLoss, metricname.RecordsTruncated} {
				if lost := t.Column(analysis.Label(name)); rejected != nil && lost != nil && lost.differs() {
					return &TradeOff{X: lost, Y: rejected, Limit: math.NaN()}
				}
			}
		}
	}

	bill, y := t.Column(billName), t.decidingColumn()
	if bill == nil || y == nil {
		return nil
	}
	return &TradeOff{X: bill, Y: y, Limit: t.limitOf(y), IsHigherBetter: y.direction == scenario.MoreIsBetter}
}

func (t *Table) decidingColumn() *Column {
	lag := t.Column("max(" + metricname.LagTime + ")")
	if t.Search != nil {
		return cmp.Or(t.Column("max("+metricname.LagTime+metricname.OfGroup(t.Search.Group)+")"), lag)
	}

	best, bestFactor := lag, float64(largeFactor)
	if lag == nil || !lag.differs() {
		bestFactor = notableFactor
	}
	for i := range t.Columns {
		c := &t.Columns[i]
		if !c.isShown || c.role != major || c.Unit == unitYesNo || c.hasSameText() {
			continue
		}
		if c.IsObjective && c.hasVerdict(result.Pass) && c.hasVerdict(result.Fail) && c.differs() {
			return c
		}
		if factor, _, _ := c.spread(c.allRows()); factor > bestFactor {
			best, bestFactor = c, factor
		}
	}
	return best
}

// hasVerdict reports whether an option with a known figure has a verdict. The plot leaves out the others.
func (c *Column) hasVerdict(v result.Verdict) bool {
	matches := func(x Cell) bool { return x.Verdict != nil && *x.Verdict == v && !math.IsNaN(x.Value) }
	return slices.ContainsFunc(c.Cells, matches)
}

// limitOf returns the strictest limit on a column, or NaN. A limit on the peak lag of all groups applies to each.
func (t *Table) limitOf(c *Column) float64 {
	limits := []float64{}
	for i := range t.Columns {
		other := &t.Columns[i]
		if other.IsObjective && (other.Name == c.Name || (other.Name == "max("+c.family()+")" && c.isOfPart)) {
			limits = append(limits, other.limit)
		}
	}

	switch {
	case len(limits) == 0:
		return math.NaN()
	case c.direction == scenario.MoreIsBetter:
		return slices.Max(limits)
	}
	return slices.Min(limits)
}

// BillOf prices a trial of the search as the reference option with other hours for the group.
func (t *Table) BillOf(trial *Trial) float64 {
	r := &t.Rows[t.Reference()]
	hours := r.billedHoursOf(&r.Spec.Groups[r.Spec.GroupIndex(t.Search.Group)])
	return float64(r.USDPerMonth) + ConsumerPrice(r.Spec, trial.ConsumerHours-hours)
}
