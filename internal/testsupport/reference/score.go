package reference

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/sim/stats"
)

// largeFactor is the error at which a limit of two thirds of the true figure is met.
const largeFactor = 1.5

// A Comparison holds the values of one figure of a scenario in the runs of both models.
type Comparison struct {
	Scenario *Scenario
	Figure   Figure
	Batch    []float64
	Flow     []float64 // empty if the flow model has no value
}

// Compare returns a Comparison for each scored figure that the batch model has a value for.
func (c Cache) Compare(ctx context.Context, s *Scenario) ([]Comparison, error) {
	p, err := c.Pair(ctx, s)
	if err != nil {
		return nil, err
	}
	return compare(s, p.Batch, FiguresOf(p.Flow)), nil
}

func compare(s *Scenario, batch, flow Figures) (all []Comparison) {
	for _, f := range AllFigures {
		if name := f.String(); f.Negligible > 0 && len(batch[name]) > 0 {
			all = append(all, Comparison{Scenario: s, Figure: f, Batch: batch[name], Flow: flow[name]})
		}
	}
	return all
}

// Factor returns the larger of the two models' means divided by the smaller, or 1 if their difference is negligible.
// A missing value counts as 0. The divisor is at least half the negligible difference, so the result is finite.
func (c Comparison) Factor() float64 {
	batch, flow := mean(c.Batch), mean(c.Flow)
	if math.Abs(batch-flow) < c.Figure.Negligible {
		return 1
	}
	return max(batch, flow) / max(min(batch, flow), c.Figure.Negligible/2)
}

// IsTooLow reports whether the flow model's mean is below the batch model's.
func (c Comparison) IsTooLow() bool { return mean(c.Flow) < mean(c.Batch) }

// String describes the error in one line.
func (c Comparison) String() string {
	direction := "high"
	if c.IsTooLow() {
		direction = "low"
	}
	return fmt.Sprintf("%7.1fx %-4s %s, seed %d %v: batch %s, flow %s", c.Factor(), direction, c.Figure,
		c.Scenario.Seed, c.Scenario.FaultKinds(), describeRuns(c.Batch), describeRuns(c.Flow))
}

func describeRuns(values []float64) string {
	if len(values) == 0 {
		return "no value"
	}
	return fmt.Sprintf("%.0f (%.0f to %.0f)", mean(values), slices.Min(values), slices.Max(values))
}

func mean(values []float64) float64 {
	return stats.Sum(values) / float64(max(1, len(values)))
}

// LargeErrors returns the comparisons that differ by a factor of 1.5 or more, the largest first.
func LargeErrors(all []Comparison) []Comparison {
	large := slices.DeleteFunc(slices.Clone(all), func(c Comparison) bool { return c.Factor() < largeFactor })
	slices.SortStableFunc(large, func(a, b Comparison) int { return cmp.Compare(b.Factor(), a.Factor()) })
	return large
}

// Score returns a report that counts the large errors by figure and by kind of fault, and then lists them. It leaves
// out figures that are negligible in both models. A scenario counts for each of its kinds of fault.
func Score(all []Comparison) string {
	byFigure := map[string][]Comparison{}
	byFault := map[string][]Comparison{}
	for _, c := range all {
		if max(mean(c.Batch), mean(c.Flow)) < c.Figure.Negligible {
			continue
		}
		byFigure[c.Figure.String()] = append(byFigure[c.Figure.String()], c)
		for _, kind := range c.Scenario.FaultKinds() {
			byFault[kind.String()] = append(byFault[kind.String()], c)
		}
	}
	lines := slices.Concat(countErrors("Figure", byFigure), countErrors("Fault", byFault))
	for _, c := range LargeErrors(all) {
		lines = append(lines, c.String())
	}
	return strings.Join(lines, "\n") + "\n"
}

// countErrors returns a table with a line for each group of comparisons, and an empty line.
func countErrors(title string, groups map[string][]Comparison) []string {
	const row = "%-28s %8v %8v %8v  %v"
	lines := []string{fmt.Sprintf(row, title, "Compared", "Too low", "Too high", "Largest underestimate")}
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		large := LargeErrors(groups[name])
		low := slices.DeleteFunc(slices.Clone(large), func(c Comparison) bool { return !c.IsTooLow() })
		worst := "none"
		if len(low) > 0 {
			worst = fmt.Sprintf("%.1fx, %s in seed %d", low[0].Factor(), low[0].Figure, low[0].Scenario.Seed)
		}
		lines = append(lines, fmt.Sprintf(row, name, len(groups[name]), len(low), len(large)-len(low), worst))
	}
	return append(lines, "")
}
