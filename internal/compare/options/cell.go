package options

import (
	"cmp"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Cell is the figure of one option.
type Cell struct {
	Value   float64 // in base units; NaN if unknown
	Text    string
	Verdict *result.Verdict // nil unless an objective limits the figure

	perRun       []float64 // nil if chance has no part in the figure, or an unknown one
	isLowerBound bool
	bound        float64         // what a report shows if isLowerBound is set
	hidden       *float64        // a figure that only the JSON has, because it would mislead
	isUnlike     bool            // see compare.LacksWindows
	interval     result.Interval // see result.Set.IntervalOfYearlySum
}

// add adds the figure of another cluster.
func (c *Cell) add(other *Cell) {
	c.Value += other.Value
	c.interval = c.interval.Plus(other.interval)
	c.addPerRun(other.perRun)
}

func (c *Cell) addPerRun(values []float64) {
	if c.perRun == nil {
		c.perRun = make([]float64, len(values))
	}
	for i := range min(len(values), len(c.perRun)) {
		c.perRun[i] += values[i]
	}
}

// format rounds a cell as the report of its own result does.
func (c *Column) format(x *Cell) string {
	const minShownCount = 0.001
	isCount := c.Unit == "" || c.Unit == "records"
	switch {
	case math.IsNaN(x.Value):
		return format.Missing
	case c.Unit == "nines" && x.isLowerBound:
		return objectives.FormatRoundedNines(x.bound, true)
	case c.Unit == "nines":
		return objectives.FormatRoundedNines(x.Value, false)
	case math.IsInf(x.Value, 1) && c.Unit == "s":
		return "never"
	case math.IsInf(x.Value, 1):
		return "unlimited"
	case c.Unit == unitFactor:
		return format.Significant(x.Value, 2) + "x"
	case c.Unit == unitUSD:
		return format.Money(x.Value, c.Unit)
	case c.Unit == "member-seconds" || c.Unit == "node-seconds": // The title has the unit, which is hours.
		return format.Significant(x.Value/3600, 3)
	case isCount && x.Value > 0 && x.Value < minShownCount && !c.IsObjective: // A limit can be lower still.
		return "almost 0"
	case isCount && x.Value > 0 && x.Value < 1:
		return format.Significant(x.Value, 2) + " on average"
	case isCount && stats.IsRare(x.perRun) && !c.IsObjective: // The report of its own result has the highest run instead.
		return format.ApproximateQuantity(x.Value, "records") + " on average"
	case c.Unit == "" && x.Value >= 1: // The mean of a count over the runs can have a fraction.
		return format.WholeNumber(x.Value)
	case c.Unit == "":
		return format.Significant(x.Value, 2)
	}
	return format.ApproximateQuantity(x.Value, c.Unit)
}

// markUnlike keeps a figure out of all comparisons. Reports still show it, with the mark that UnlikeNote explains.
func (c *Column) markUnlike(x *Cell) {
	if !math.IsNaN(x.Value) {
		x.Text = cmp.Or(x.Text, c.format(x)) + "*"
	}
	*x = Cell{Value: math.NaN(), Text: x.Text, Verdict: x.Verdict, isUnlike: true}
}

// UnlikeNote explains the mark on a figure that is not compared.
const UnlikeNote = "A figure with * may be too low, and counts as neither better nor worse. " +
	"Only other options were simulated in enough detail to show it."

// The units of the figures that are not metrics.
const (
	unitUSD    = "USD"
	unitYesNo  = "boolean"
	unitFactor = "factor"
)

// The factors by which two figures differ. They are judgement calls.
const (
	notableFactor = 1.1 // likely to affect a choice
	largeFactor   = 2   // mentioned even if the runs are too few to confirm it
	severeFactor  = 10
)

// harmFactor returns how many times worse the figure of a row is than that of another, or NaN.
func (c *Column) harmFactor(row, other int) float64 {
	a, b := &c.Cells[row], &c.Cells[other]
	if c.Unit == "nines" && ((a.isLowerBound && a.Value < b.Value) || (b.isLowerBound && b.Value < a.Value)) {
		return 1
	}
	return c.harm(a.Value) / c.harm(b.Value)
}

// harm maps a value to a positive scale on which less is better. Values that are too small to matter are equal on it.
func (c *Column) harm(value float64) float64 {
	const (
		minShortfall = 1e-6
		minDelay     = 1 // seconds of lag or stall
		minLatency   = 0.001
		minRatio     = 0.01
		maxGrowth    = 20
	)
	switch base := result.BaseName(c.Metric); {
	case c.Unit == "nines":
		return math.Pow(10, -min(value, result.MaxMeaningfulNines))
	case c.Unit == unitYesNo:
		return severeFactor - (severeFactor-1)*value
	case c.Unit == unitFactor:
		return 1 / min(max(value, minRatio), maxGrowth)
	case c.direction == scenario.MoreIsBetter && c.Unit == "ratio":
		return max(1-value, minShortfall)
	case c.direction == scenario.MoreIsBetter:
		return 1 / max(value, minRatio)
	case base == metricname.ProduceStall || base == metricname.LagTime:
		return max(value, minDelay)
	case c.Unit == "s":
		return max(value, minLatency)
	case c.Unit == "ratio":
		return max(value, minRatio)
	}
	return 1 + value // A count may be 0.
}

// isClearlyWorse reports whether a row's figure is notably worse than another's, and not by chance.
func (c *Column) isClearlyWorse(row, other int) bool {
	const significanceLevel = 0.05
	factor := c.harmFactor(row, other)
	if !(factor > notableFactor) || c.Cells[row].Text == c.Cells[other].Text {
		return false
	}

	a, b := result.DropNaN(c.Cells[row].perRun), result.DropNaN(c.Cells[other].perRun)
	if factor >= largeFactor || len(a) == 0 || len(b) == 0 {
		return factor >= largeFactor || c.Unit != "nines" // The nines of a year are not known more precisely.
	}
	isSeparated := slices.Min(a) > slices.Max(b) || slices.Min(b) > slices.Max(a)
	return isSeparated || stats.MannWhitney(a, b).P <= significanceLevel
}

// spread returns the factor between the worst and the best figure of some rows, and which rows those are.
func (c *Column) spread(rows []int) (factor float64, worst, best int) {
	worst, best = rows[0], rows[0]
	for _, i := range rows {
		if math.IsNaN(c.Cells[worst].Value) || c.harmFactor(i, worst) > 1 {
			worst = i
		}
		if math.IsNaN(c.Cells[best].Value) || c.harmFactor(best, i) > 1 {
			best = i
		}
	}
	return c.harmFactor(worst, best), worst, best
}

func (c *Column) allRows() []int { return lists.Indexes(len(c.Cells)) }

func (c *Column) hasSameText() bool {
	return !slices.ContainsFunc(c.Cells, func(x Cell) bool { return x.Text != c.Cells[0].Text })
}

// differsAmong reports whether the known figures of some rows differ notably.
func (c *Column) differsAmong(rows []int) bool {
	factor, worst, best := c.spread(rows)
	return factor > notableFactor && c.Cells[worst].Text != c.Cells[best].Text
}

func (c *Column) differs() bool { return c.differsAmong(c.allRows()) }

// isPartlyKnown reports whether some of the rows lack a figure that is above 0 in another.
func (c *Column) isPartlyKnown(rows []int) bool {
	return slices.ContainsFunc(rows, func(i int) bool { return math.IsNaN(c.Cells[i].Value) }) &&
		slices.ContainsFunc(rows, func(i int) bool { return c.Cells[i].Value > 0 })
}
