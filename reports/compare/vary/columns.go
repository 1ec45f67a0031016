package vary

import (
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// mostColumns is how many figures of a run a terminal of 80 columns has room for, and mostOfYears how many
// there are of years: what does not fit a terminal leaves out by itself.
const mostColumns, mostOfYears = 7, 10

// columnsOf are what the objectives judge, once a metric, and then what matters of any run, as far
// as there is room.
func columnsOf(runs []Run) []Column {
	var columns []Column
	for i := range runs[0].Spec.Objectives {
		c := asked(&runs[0].Spec.Objectives[i])
		if !slices.ContainsFunc(columns, func(other Column) bool { return other.Metric == c.Metric && other.Unit == c.Unit }) {
			columns = append(columns, c)
		}
	}
	differ := 0
	candidates, most := matters(runs)
	for _, c := range candidates {
		known := slices.ContainsFunc(columns, func(other Column) bool { return other.Metric == c.Metric })
		seen := slices.ContainsFunc(runs, func(r Run) bool { return c.of(&r) >= c.least })
		if known || !seen {
			continue
		}
		if c.Same = same(&c, runs); !c.Same && c.Name != allLost {
			if differ++; len(runs[0].Spec.Objectives)+differ > most {
				continue
			}
		}
		columns = append(columns, c)
	}
	for i := range columns {
		columns[i].fillUnit(runs)
	}
	return columns
}

// fillUnit gives a column without a unit that of its metric.
func (c *Column) fillUnit(runs []Run) {
	for k := range runs {
		if m, found := runs[k].Set.Metric(c.Metric); found && c.Unit == "" {
			c.Unit = m.Unit
		}
	}
}

// promises reports whether a group of a run says what becomes of records whose member dies, which costs latency.
func promises(run Run) bool {
	return slices.ContainsFunc(run.Spec.Groups, func(g scenario.Group) bool { return g.Delivery != 0 })
}

// same reports whether a figure is the same in all runs.
func same(c *Column, runs []Run) bool {
	first := c.of(&runs[0])
	return !slices.ContainsFunc(runs, func(r Run) bool { return c.of(&r) != first })
}

// usual are the figures that matter whatever the scenario is about: what was lost, for how long
// writes and readers waited, and what the readers cost.
func usual() []Column {
	return []Column{
		ifHeard(Column{Name: allLost, Title: "records lost", Metric: allLost, Unit: "records", of: lost}),
		silentlyLost(),
		rejected(),
		mean("produce.rate", "speed"),
		mean("reassign.time", "move"),
		mean("restart.time", "restart"),
		greatest("produce.stall", "longest stall"),
		greatest("lag.time", "longest lag"),
		mean("consumers.time", "member hours"),
		greatest("nodes.wait", "wait for a node"),
		mean("nodes.time", "node hours"),
		mean("rebalances", "rebalances"),
		mean("records.duplicated.consumed", "processed twice"),
	}
}

// allLost is the column that adds up silently lost and rejected records. Only the JSON file has it.
const allLost = "records.lost"

func silentlyLost() Column {
	return Column{Name: "lost.in_silence", Title: "silently lost", Metric: "lost.in_silence", Unit: "records", of: func(run *Run) float64 {
		return float64(lossesOf(run).Silent)
	}}
}

func rejected() Column {
	return Column{Name: "lost.seen_to_fail", Title: "rejected", Metric: "lost.seen_to_fail", Unit: "records", of: func(run *Run) float64 {
		return float64(lossesOf(run).Failed)
	}}
}

// PriceColumn and LatencyColumn are those whose figures are no metrics.
const (
	PriceColumn   = "price"
	LatencyColumn = "p99(quiet_produce_latency)"
)

// ofYears are those that are asked of years: how durable, and at what price.
func ofYears() []Column {
	return []Column{
		silentlyLost(),
		rejected(),
		{Name: PriceColumn, Title: "USD per month", Metric: PriceColumn, Unit: "USD", of: func(run *Run) float64 { return unlessZero(run.Price) }},
		greatest("produce.stall", "longest stall"),
		mean("durability.acked.nines", "nines acked"),
		{Name: LatencyColumn, Title: "p99 latency", Metric: "years.quiet_produce_latency", Unit: "s", of: func(run *Run) float64 {
			return unlessZero(run.Set.Years.Latency.P99)
		}},
		mean("produce.availability", "write availability"),
		mean("durability.end_to_end.nines", "nines end to end"),
	}
}

// unlessZero is a figure that is never 0.
func unlessZero(x float64) float64 {
	if x == 0 {
		return math.NaN()
	}
	return x
}

// matters are the figures that matter of some runs, and how many of them are shown at most.
func matters(runs []Run) (columns []Column, most int) {
	switch {
	case runs[0].Set.Years != nil:
		return slices.Concat(ofYears(), usual()), mostOfYears
	case slices.ContainsFunc(runs, promises):
		return append([]Column{typical("delivery.latency", "delivery, median")}, usual()...), mostColumns
	}
	return usual(), mostColumns
}

func lost(run *Run) float64 {
	sum := 0.0
	for _, name := range result.LostNames() {
		if m, found := run.Set.Metric(name); found && m.Mean > 0 {
			sum += m.Mean
		}
	}
	return sum
}

// noticed is from when on people notice a wait, in seconds.
const noticed = 1

func greatest(metric, title string) Column {
	return Column{Name: "max(" + metric + ")", Title: title, Metric: metric, least: noticed, of: func(run *Run) float64 {
		if m, found := run.Set.Metric(metric); found {
			return run.Set.Greatest(m).Value
		}
		return math.NaN()
	}}
}

// typical is the median of what a distribution has seen.
func typical(metric, title string) Column {
	return Column{Name: "p50(" + metric + ")", Title: title, Metric: metric, of: func(run *Run) float64 {
		return quantile(run, metric, 0.5)
	}}
}

// quantile is one of a distribution's reported quantiles; NaN if the run does not have it.
func quantile(run *Run, metric string, p float64) float64 {
	if m, found := run.Set.Metric(metric); found {
		for _, q := range m.Quantiles {
			if q.P == p {
				return float64(q.Value)
			}
		}
	}
	return math.NaN()
}

func mean(metric, title string) Column {
	c := Column{Name: metric, Title: title, Metric: metric, of: func(run *Run) float64 {
		if m, found := run.Set.Metric(metric); found {
			return m.Mean
		}
		return math.NaN()
	}}
	if aboutLosses(metric) {
		return ifHeard(c)
	}
	return c
}

// asked is what an objective judges.
func asked(o *scenario.Objective) Column {
	name := judged(o)
	c := Column{Name: name, Title: titleOf(name), Metric: o.Metric, Asked: true, of: func(run *Run) float64 {
		for i := range run.Set.Objectives {
			if i < len(run.Spec.Objectives) && judged(&run.Spec.Objectives[i]) == name {
				return run.Set.Objectives[i].Observed
			}
		}
		return math.NaN()
	}}
	if o.Aggregate == scenario.AggregateProbability {
		c.Unit = "ratio"
	}
	return c
}

// judged is the part of an objective that is compared: max(lag.time), records.lost.acked.
func judged(o *scenario.Objective) string {
	if o.Aggregate == scenario.AggregateNone {
		return o.Metric
	}
	call, _, _ := strings.Cut(o.Expression, ")")
	return call + ")"
}

// titleOf is a column's heading.
func titleOf(name string) string {
	for _, c := range usual() {
		if c.Name == name {
			return c.Title
		}
	}
	if strings.HasPrefix(name, "P(") {
		return name
	}
	return strings.NewReplacer("produce.availability", "write availability", "(", " ", ")", "", "records.", "", "consumers.time", "member hours", "nodes.time", "node hours").Replace(name)
}
